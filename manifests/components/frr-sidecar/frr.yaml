apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: speaker
  namespace: herald-system
spec:
  template:
    spec:
      containers:
        - name: speaker
          env:
            - name: HERALD_BGP_EXCLUSIVE
              value: "true"
        # zebra tracks the node's interfaces and routes, and relays messages between bgpd and bfdd. It installs only the
        # routes that bgpextras accepts. -K and -r keep it from deleting the routes of another FRR on the node.
        - name: zebra
          image: herald-frr:0.8.0
          imagePullPolicy: IfNotPresent
          command: [/usr/lib/frr/zebra, -u, root, -g, root, -f, /dev/null, -P, "0", --log, stdout, -K2000000000, -r]
          # Delay the shutdown, so that the speaker, which stops at the same time, can withdraw its routes if it will not be
          # replaced.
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
          image: herald-frr:0.8.0
          imagePullPolicy: IfNotPresent
          command: [/usr/lib/frr/bgpd, -u, root, -g, root, -f, /dev/null, -P, "0", --log, stdout, -p, "0"]
          # bgpd must stop after zebra. Otherwise zebra would delete all BGP routes of the node, even those of another FRR.
          lifecycle:
            preStop:
              exec:
                command: [sleep, "6"]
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
          image: herald-frr:0.8.0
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
          image: herald-frr:0.8.0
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
        - name: frr
          emptyDir:
            medium: Memory
            sizeLimit: 4Mi
        # The daemons write their crash logs to this volume.
        - name: frr-tmp
          emptyDir:
            sizeLimit: 16Mi
