apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: bgpadvertisements.metallb.io
  annotations:
    # Argo CD and Flux delete what their source no longer has: never this, since pools would go with it.
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  group: metallb.io
  scope: Namespaced
  names:
    kind: BGPAdvertisement
    listKind: BGPAdvertisementList
    plural: bgpadvertisements
    singular: bgpadvertisement
    shortNames: [bgpadv]
  conversion:
    strategy: None
  versions:
    - name: v1beta1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - name: IPAddressPools
          type: string
          jsonPath: .spec.ipAddressPools
        - name: IPAddressPool Selectors
          type: string
          jsonPath: .spec.ipAddressPoolSelectors
        - name: Peers
          type: string
          jsonPath: .spec.peers
        - name: Node Selectors
          type: string
          priority: 10
          jsonPath: .spec.nodeSelectors
      schema:
        openAPIV3Schema:
          description: Which addresses are announced to which BGP neighbors, and with which attributes.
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
                aggregationLength:
                  description: The prefix length announced for an IPv4 address.
                  type: integer
                  format: int32
                  minimum: 1
                  maximum: 32
                  default: 32
                aggregationLengthV6:
                  description: The prefix length announced for an IPv6 address.
                  type: integer
                  format: int32
                  minimum: 1
                  maximum: 128
                  default: 128
                localPref:
                  description: LOCAL_PREF, sent to internal neighbors only.
                  type: integer
                  format: int64
                  minimum: 0
                  maximum: 4294967295
                asPathPrepend:
                  description: How many more times the AS path has the node's AS number, for external neighbors only.
                  type: integer
                  format: int32
                  minimum: 1
                  maximum: 10
                communities:
                  description: >-
                    Communities as 65000:100, large communities as large:65000:1:2, or the name of an alias
                    from a Community resource.
                  type: array
                  maxItems: 63
                  x-kubernetes-list-type: set
                  items:
                    type: string
                    minLength: 1
                    maxLength: 253
                    x-kubernetes-validations:
                      - rule: "!self.contains(':') || (self.matches('^[0-9]{1,5}:[0-9]{1,5}$') ? self.split(':').all(n, int(n) <= 65535) : self.matches('^large:[0-9]{1,10}:[0-9]{1,10}:[0-9]{1,10}$') && self.replace('large:', '').split(':').all(n, int(n) <= 4294967295))"
                        message: a community must be an alias, two numbers of 16 bits such as 65000:100, or large and three numbers of 32 bits such as large:65000:1:2
                ipAddressPools:
                  description: Pools by name. With ipAddressPoolSelectors empty too, every pool.
                  type: array
                  maxItems: 1024
                  x-kubernetes-list-type: set
                  items:
                    type: string
                    maxLength: 253
                ipAddressPoolSelectors:
                  description: Pools whose labels match any of these, together with ipAddressPools.
                  type: array
                  maxItems: 1024
                  x-kubernetes-list-type: set
                  items:
                    description: All of matchLabels and matchExpressions must hold. Empty matches everything.
                    type: object
                    x-kubernetes-map-type: atomic
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                          maxLength: 63
                          pattern: '^([A-Za-z0-9]([A-Za-z0-9_.-]*[A-Za-z0-9])?)?$'
                      matchExpressions:
                        type: array
                        maxItems: 32
                        x-kubernetes-list-type: atomic
                        items:
                          type: object
                          required: [key, operator]
                          properties:
                            key:
                              type: string
                              minLength: 1
                              maxLength: 317
                              pattern: '^([a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([A-Za-z0-9_.-]{0,61}[A-Za-z0-9])?$'
                            operator:
                              type: string
                              maxLength: 12
                              enum: [In, NotIn, Exists, DoesNotExist]
                            values:
                              type: array
                              x-kubernetes-list-type: atomic
                              items:
                                type: string
                                maxLength: 63
                                pattern: '^([A-Za-z0-9]([A-Za-z0-9_.-]*[A-Za-z0-9])?)?$'
                          x-kubernetes-validations:
                            - rule: (self.operator == 'In' || self.operator == 'NotIn') == (has(self.values) && size(self.values) > 0)
                              message: values must be given for the operators In and NotIn, and left out for Exists and DoesNotExist
                nodeSelectors:
                  description: Nodes that match any of these announce. Empty means every node.
                  type: array
                  maxItems: 1024
                  x-kubernetes-list-type: set
                  items:
                    description: All of matchLabels and matchExpressions must hold. Empty matches everything.
                    type: object
                    x-kubernetes-map-type: atomic
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                          maxLength: 63
                          pattern: '^([A-Za-z0-9]([A-Za-z0-9_.-]*[A-Za-z0-9])?)?$'
                      matchExpressions:
                        type: array
                        maxItems: 32
                        x-kubernetes-list-type: atomic
                        items:
                          type: object
                          required: [key, operator]
                          properties:
                            key:
                              type: string
                              minLength: 1
                              maxLength: 317
                              pattern: '^([a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([A-Za-z0-9_.-]{0,61}[A-Za-z0-9])?$'
                            operator:
                              type: string
                              maxLength: 12
                              enum: [In, NotIn, Exists, DoesNotExist]
                            values:
                              type: array
                              x-kubernetes-list-type: atomic
                              items:
                                type: string
                                maxLength: 63
                                pattern: '^([A-Za-z0-9]([A-Za-z0-9_.-]*[A-Za-z0-9])?)?$'
                          x-kubernetes-validations:
                            - rule: (self.operator == 'In' || self.operator == 'NotIn') == (has(self.values) && size(self.values) > 0)
                              message: values must be given for the operators In and NotIn, and left out for Exists and DoesNotExist
                peers:
                  description: BGPPeers by name. Empty means every one.
                  type: array
                  maxItems: 1024
                  x-kubernetes-list-type: set
                  items:
                    type: string
                    maxLength: 253
                serviceSelectors:
                  description: Only Services whose labels match any of these. Not together with aggregation.
                  type: array
                  maxItems: 1024
                  x-kubernetes-list-type: set
                  items:
                    description: All of matchLabels and matchExpressions must hold. Empty matches everything.
                    type: object
                    x-kubernetes-map-type: atomic
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                          maxLength: 63
                          pattern: '^([A-Za-z0-9]([A-Za-z0-9_.-]*[A-Za-z0-9])?)?$'
                      matchExpressions:
                        type: array
                        maxItems: 32
                        x-kubernetes-list-type: atomic
                        items:
                          type: object
                          required: [key, operator]
                          properties:
                            key:
                              type: string
                              minLength: 1
                              maxLength: 317
                              pattern: '^([a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([A-Za-z0-9_.-]{0,61}[A-Za-z0-9])?$'
                            operator:
                              type: string
                              maxLength: 12
                              enum: [In, NotIn, Exists, DoesNotExist]
                            values:
                              type: array
                              x-kubernetes-list-type: atomic
                              items:
                                type: string
                                maxLength: 63
                                pattern: '^([A-Za-z0-9]([A-Za-z0-9_.-]*[A-Za-z0-9])?)?$'
                          x-kubernetes-validations:
                            - rule: (self.operator == 'In' || self.operator == 'NotIn') == (has(self.values) && size(self.values) > 0)
                              message: values must be given for the operators In and NotIn, and left out for Exists and DoesNotExist
              x-kubernetes-validations:
                - rule: "!has(self.serviceSelectors) || size(self.serviceSelectors) == 0 || (!has(self.aggregationLength) || self.aggregationLength == 32) && (!has(self.aggregationLengthV6) || self.aggregationLengthV6 == 128)"
                  message: serviceSelectors can only be given with aggregationLength 32 and aggregationLengthV6 128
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
