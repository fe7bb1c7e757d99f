apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: speaker
  namespace: herald-system
spec:
  template:
    spec:
      containers:
        - name: speaker
          env:
            - name: HERALD_ENCRYPTION_FOLDER
              value: /run/herald-keys
          volumeMounts:
            - name: keys
              mountPath: /run/herald-keys
              readOnly: true
      volumes:
        # The pods wait until cert-manager has created this Secret.
        - name: keys
          secret:
            secretName: herald-speakers-issued
            defaultMode: 0400
