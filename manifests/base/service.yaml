# This headless Service gives each speaker a DNS record, for Akka Management and metrics. It includes speakers that are not
# ready, because none is ready until the speakers have formed their cluster.
apiVersion: v1
kind: Service
metadata:
  name: herald-management
  namespace: herald-system
  labels:
    app.kubernetes.io/name: herald
    app.kubernetes.io/component: speaker
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: herald
    app.kubernetes.io/component: speaker
  ports:
    - name: management
      port: 8558
      protocol: TCP
      targetPort: management
