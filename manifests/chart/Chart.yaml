# bin/chart makes the chart from this folder and the kustomizations beside it.
apiVersion: v2
name: herald
description: Addresses for Services of type LoadBalancer on bare metal, by ARP, NDP and BGP
type: application
version: 0.9.0
appVersion: 0.9.0
kubeVersion: ">=1.30.0-0"
keywords: [load-balancer, bare-metal, metallb, bgp, arp]
