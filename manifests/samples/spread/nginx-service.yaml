# A Service whose connections are spread over all nodes with its pods. The pods see the client's address.
# It needs bin/install --spread; see docs/spreading.md.
apiVersion: v1
kind: Service
metadata:
  name: nginx
  namespace: default
  annotations:
    herald.io/spread: "true"
spec:
  type: LoadBalancer
  externalTrafficPolicy: Local
  selector:
    app: nginx
  ports:
    - name: http
      port: 8080
      targetPort: 80
