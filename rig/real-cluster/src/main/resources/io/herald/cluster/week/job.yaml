apiVersion: batch/v1
kind: Job
metadata: {generateName: ${APP}-job-}
spec:
  ttlSecondsAfterFinished: 5
  backoffLimit: 0
  template:
    metadata: {labels: {app: ${APP}, track: ${TRACK}}}
    spec:
      restartPolicy: Never
      terminationGracePeriodSeconds: 1
      automountServiceAccountToken: false
      # The job outlasts its step, so that it still runs during the application's next change.
      containers: [{name: job, image: localhost/box:1, args: [-c, sleep 75]}]
