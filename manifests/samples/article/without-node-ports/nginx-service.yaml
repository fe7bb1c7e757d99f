# The introductory Service without a node port, which is not needed because the address leads to the pods.
apiVersion: v1
kind: Service
metadata:
  name: nginx
  namespace: default
  labels:
    app: nginx
spec:
  type: LoadBalancer
  allocateLoadBalancerNodePorts: false
  selector:
    app: nginx
  ports:
    - name: http
      port: 8080
      targetPort: 80
      protocol: TCP
