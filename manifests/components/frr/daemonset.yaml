# Any change of this pod template resets the BGP sessions of every node, so nothing in it may depend on Herald's version.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: herald-frr
  namespace: herald-system
  labels:
    app.kubernetes.io/name: herald-frr
    app.kubernetes.io/part-of: herald
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: herald-frr
  updateStrategy:
    type: RollingUpdate
    rollingUpdate:
      maxUnavailable: 1
  template:
    metadata:
      labels:
        app.kubernetes.io/name: herald-frr
        app.kubernetes.io/part-of: herald
    spec:
      # FRR does not use the API server. It needs the speakers' account only for pull secrets and OpenShift's SCC.
      serviceAccountName: speaker
      automountServiceAccountToken: false
      enableServiceLinks: false
      priorityClassName: system-node-critical
      hostNetwork: true
      # The node selector, the node affinity and the tolerations must be those of the speakers.
      nodeSelector:
        kubernetes.io/os: linux
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
              - matchExpressions:
                  - key: kubernetes.io/arch
                    operator: In
                    values: [amd64, arm64]
        # The pod waits until its node has a speaker that uses it. The speaker before that one may use another FRR, and a
        # second bfdd on the node would take some of that FRR's BFD packets.
        podAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  herald.io/uses-frr: "true"
      tolerations:
        - key: node-role.kubernetes.io/control-plane
          operator: Exists
          effect: NoSchedule
        - key: node-role.kubernetes.io/master
          operator: Exists
          effect: NoSchedule
        - key: node.kubernetes.io/not-ready
          operator: Exists
          effect: NoExecute
        - key: node.kubernetes.io/unreachable
          operator: Exists
          effect: NoExecute
      # SELinux lets only this type write to a directory of the node.
      securityContext:
        seLinuxOptions:
          type: spc_t
      initContainers:
        # The file "ready" outlives the previous pod, and would let this one pass its startup probe at once.
        - name: reset
          image: herald-frr:10.3-1
          imagePullPolicy: IfNotPresent
          command: [rm, -f, /var/run/frr/ready]
          resources:
            requests:
              cpu: 10m
              memory: 16Mi
            limits:
              memory: 64Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            runAsUser: 0
            capabilities:
              drop: [ALL]
            seccompProfile:
              type: RuntimeDefault
          volumeMounts:
            - name: frr
              mountPath: /var/run/frr
      containers:
        # zebra tracks the node's interfaces and routes, and relays messages between bgpd and bfdd. It installs only the
        # routes that bgpextras accepts. -K and -r keep it from deleting the routes of another FRR on the node.
        - name: zebra
          image: herald-frr:10.3-1
          imagePullPolicy: IfNotPresent
          command: [/usr/lib/frr/zebra, -u, root, -g, root, -f, /dev/null, -P, "0", --log, stdout, -K2000000000, -r]
          # Delay the shutdown, so that the speaker can withdraw its routes if the node shuts down or Herald is removed.
          lifecycle:
            preStop:
              exec:
                command: [sleep, "3"]
          resources:
            requests:
              cpu: 10m
              memory: 16Mi
            limits:
              memory: 64Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            runAsUser: 0
            capabilities:
              drop: [ALL]
              # zebra does not start unless it has all of these capabilities.
              add: [NET_ADMIN, NET_RAW, SYS_ADMIN]
            seccompProfile:
              type: RuntimeDefault
          volumeMounts:
            - name: frr
              mountPath: /var/run/frr
            - name: frr-tmp
              mountPath: /var/tmp
        # bgpd runs the BGP sessions. It only makes outgoing connections, so port 179 stays free on the node.
        - name: bgpd
          image: herald-frr:10.3-1
          imagePullPolicy: IfNotPresent
          command: [/usr/lib/frr/bgpd, -u, root, -g, root, -f, /dev/null, -P, "0", --log, stdout, -p, "0"]
          # bgpd must stop after zebra. Otherwise zebra would delete all BGP routes of the node, even those of another FRR.
          lifecycle:
            preStop:
              exec:
                command: [sleep, "6"]
          # The speaker creates this file once the node has its sessions back, and only then does an update go on to the next
          # node. The probe never gives up, because a restart would also end the sessions that work.
          startupProbe:
            exec:
              command: [test, -e, /var/run/frr/ready]
            periodSeconds: 3
            timeoutSeconds: 5
            failureThreshold: 1000000000
          resources:
            requests:
              cpu: 20m
              memory: 32Mi
            limits:
              memory: 256Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            runAsUser: 0
            capabilities:
              drop: [ALL]
              # bgpd does not start unless it has all of these capabilities.
              add: [NET_BIND_SERVICE, NET_ADMIN, NET_RAW, SYS_ADMIN]
            seccompProfile:
              type: RuntimeDefault
          volumeMounts:
            - name: frr
              mountPath: /var/run/frr
            - name: frr-tmp
              mountPath: /var/tmp
        # bfdd runs BFD for each BGPPeer that names a BFDProfile, on UDP ports 3784, 3785 and 4784. It also binds port 7784.
        - name: bfdd
          image: herald-frr:10.3-1
          imagePullPolicy: IfNotPresent
          command: [/usr/lib/frr/bfdd, -u, root, -g, root, -f, /dev/null, -P, "0", --log, stdout]
          lifecycle:
            preStop:
              exec:
                command: [sleep, "3"]
          resources:
            requests:
              cpu: 20m
              memory: 16Mi
            limits:
              memory: 64Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            runAsUser: 0
            capabilities:
              drop: [ALL]
              # bfdd does not start unless it has all of these capabilities.
              add: [NET_BIND_SERVICE, NET_RAW, SYS_ADMIN]
            seccompProfile:
              type: RuntimeDefault
          volumeMounts:
            - name: frr
              mountPath: /var/run/frr
            - name: frr-tmp
              mountPath: /var/tmp
        # mgmtd passes Herald's configuration on to zebra, such as the router advertisement lifetime of 0, which keeps other
        # hosts from using the node as their default router.
        - name: mgmtd
          image: herald-frr:10.3-1
          imagePullPolicy: IfNotPresent
          command: [/usr/lib/frr/mgmtd, -u, root, -g, root, -P, "0", --log, stdout]
          resources:
            requests:
              cpu: 10m
              memory: 16Mi
            limits:
              memory: 64Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            runAsUser: 0
            capabilities:
              drop: [ALL]
              # mgmtd does not start unless it has all of these capabilities.
              add: [NET_BIND_SERVICE, NET_ADMIN, NET_RAW, SYS_ADMIN]
            seccompProfile:
              type: RuntimeDefault
          volumeMounts:
            - name: frr
              mountPath: /var/run/frr
            - name: frr-tmp
              mountPath: /var/tmp
            # mgmtd records its last ten configuration changes in this directory.
            - name: frr-tmp
              mountPath: /var/lib/frr
      volumes:
        # The speaker configures the daemons through their sockets in this directory.
        - name: frr
          hostPath:
            path: /run/herald-frr
            type: DirectoryOrCreate
        # The daemons write their crash logs to this volume.
        - name: frr-tmp
          emptyDir:
            sizeLimit: 16Mi
