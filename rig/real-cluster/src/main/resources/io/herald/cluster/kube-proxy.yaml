apiVersion: kubeproxy.config.k8s.io/v1alpha1
kind: KubeProxyConfiguration
clientConnection: {kubeconfig: /var/lib/kube-proxy.conf}
hostnameOverride: ${NODE}
mode: ${PROXY}
clusterCIDR: 10.244.0.0/16,fd00:10:244::/48
# These are the machine's, not the node's.
conntrack: {maxPerCore: 0, min: 0, tcpEstablishedTimeout: 0s, tcpCloseWaitTimeout: 0s}
ipvs: {strictARP: true}
