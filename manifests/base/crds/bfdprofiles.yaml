apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: bfdprofiles.metallb.io
  annotations:
    # Argo CD and Flux delete what their source no longer has: never this, since pools would go with it.
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  group: metallb.io
  scope: Namespaced
  names:
    kind: BFDProfile
    listKind: BFDProfileList
    plural: bfdprofiles
    singular: bfdprofile
  conversion:
    strategy: None
  versions:
    - name: v1beta1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - name: Passive Mode
          type: boolean
          jsonPath: .spec.passiveMode
        - name: Transmit Interval
          type: integer
          jsonPath: .spec.transmitInterval
        - name: Receive Interval
          type: integer
          jsonPath: .spec.receiveInterval
        - name: Multiplier
          type: integer
          jsonPath: .spec.detectMultiplier
      schema:
        openAPIV3Schema:
          description: How BFD (RFC 5880) watches the sessions of the BGPPeers that name this profile.
          type: object
          properties:
            apiVersion:
              type: string
            kind:
              type: string
            metadata:
              type: object
            spec:
              type: object
              properties:
                receiveInterval:
                  description: The shortest interval between received packets, in milliseconds. 300 if absent.
                  type: integer
                  format: int32
                  minimum: 10
                  maximum: 60000
                transmitInterval:
                  description: The shortest interval between sent packets, in milliseconds. 300 if absent.
                  type: integer
                  format: int32
                  minimum: 10
                  maximum: 60000
                detectMultiplier:
                  description: The session is down after this many missed packets. 3 if absent.
                  type: integer
                  format: int32
                  minimum: 2
                  maximum: 255
                echoInterval:
                  description: The shortest interval between echo packets, in milliseconds. 50 if absent.
                  type: integer
                  format: int32
                  minimum: 10
                  maximum: 60000
                echoMode:
                  description: Use the echo function. IPv4 only.
                  type: boolean
                passiveMode:
                  description: Wait for the neighbor to start the session.
                  type: boolean
                minimumTtl:
                  description: The smallest TTL accepted in packets over several hops.
                  type: integer
                  format: int32
                  minimum: 1
                  maximum: 254
            status:
              type: object
              properties:
                conditions:
                  description: Each is there only while something is wrong, and says what. Valid is False while Herald cannot use the object as it is, WarningsAbsent while it can, but part of it has no effect.
                  type: array
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [type]
                  items:
                    type: object
                    required: [type, status, lastTransitionTime, reason, message]
                    properties:
                      type:
                        type: string
                      status:
                        type: string
                        enum: ["True", "False", Unknown]
                      lastTransitionTime:
                        type: string
                        format: date-time
                      reason:
                        type: string
                      message:
                        type: string
