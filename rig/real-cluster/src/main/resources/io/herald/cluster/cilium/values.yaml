# The values of Cilium's chart that all modes share. Everything else has the chart's default.
ipam: {mode: kubernetes}
ipv6: {enabled: true}
cni: {hostConfDirMountPath: /var/lib/cni}
# These need programs that are not built, or only cost time.
l7Proxy: false
envoy: {enabled: false}
hubble: {enabled: false}
healthChecking: false
endpointHealthChecking: {enabled: false}
# By default, each agent sizes its maps for the memory of the whole machine.
bpf: {ctTcpMax: 65536, ctAnyMax: 32768, natMax: 65536, neighMax: 65536}
