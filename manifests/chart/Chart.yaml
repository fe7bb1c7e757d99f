# bin/chart makes the chart from this folder and the kustomizations beside it.
apiVersion: v2
name: herald
description: Addresses for Services of type LoadBalancer on bare metal, by ARP, NDP and BGP
type: application
version: 0.8.0
appVersion: 0.8.0
kubeVersion: ">=1.26.9-0 <1.27.0-0 || >=1.27.6-0 <1.28.0-0 || >=1.28.2-0"
keywords: [load-balancer, bare-metal, metallb, bgp, arp]
