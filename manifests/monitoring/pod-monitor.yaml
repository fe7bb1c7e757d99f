# Makes the Prometheus operator scrape the speakers with their token. Apply it in Herald's namespace, and add the labels by
# which your Prometheus selects its PodMonitors.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: herald-speaker
  labels:
    app.kubernetes.io/name: herald
    app.kubernetes.io/component: speaker
spec:
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels:
      app.kubernetes.io/name: herald
      app.kubernetes.io/component: speaker
  podMetricsEndpoints:
    - port: management
      path: /metrics
      scheme: https
      # The speakers' certificate changes with their key, and the operator can take days to read a changed Secret.
      tlsConfig:
        insecureSkipVerify: true
      authorization:
        credentials:
          name: herald-token
          key: token
