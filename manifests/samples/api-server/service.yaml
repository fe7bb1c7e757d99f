# One address for the API servers of a kubeadm cluster, for clients outside the cluster. Never let kubelets or
# kube-proxy use it: see "An address for the API servers" in docs/services.md.
apiVersion: v1
kind: Service
metadata:
  name: api-server
  namespace: kube-system
  annotations:
    metallb.io/loadBalancerIPs: 192.168.1.220
spec:
  type: LoadBalancer
  # Only a node whose own API server is ready announces the address.
  externalTrafficPolicy: Local
  selector:
    component: kube-apiserver
  ports:
    - name: https
      port: 6443
