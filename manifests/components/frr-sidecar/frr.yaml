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
        # Knows the node's interfaces and routes, and leads bgpd to bfdd. It sets only the routes that bgpextras
        # accepts, and with -K and -r leaves those alone that another FRR on the node has set.
        - name: zebra
          image: herald-frr:0.5.0
          imagePullPolicy: IfNotPresent
          command: [/usr/lib/frr/zebra, -u, root, -g, root, -f, /dev/null, -P, "0", --log, stdout, -K2000000000, -r]
          # The speaker beside it ends at the same time. If no other follows, it takes its routes away first.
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
              # It does not start without any of these.
              add: [NET_ADMIN, NET_RAW, SYS_ADMIN]
            seccompProfile:
              type: RuntimeDefault
          volumeMounts:
            - name: frr
              mountPath: /var/run/frr
            - name: frr-tmp
              mountPath: /var/tmp
        # Speaks BGP. It connects to the neighbors and listens to nobody, so port 179 stays free.
        - name: bgpd
          image: herald-frr:0.5.0
          imagePullPolicy: IfNotPresent
          command: [/usr/lib/frr/bgpd, -u, root, -g, root, -f, /dev/null, -P, "0", --log, stdout, -p, "0"]
          # Stops after zebra. If bgpd stopped first, zebra would delete all BGP routes of the node, even those of another FRR.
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
              # It does not start without any of these.
              add: [NET_BIND_SERVICE, NET_ADMIN, NET_RAW, SYS_ADMIN]
            seccompProfile:
              type: RuntimeDefault
          volumeMounts:
            - name: frr
              mountPath: /var/run/frr
            - name: frr-tmp
              mountPath: /var/tmp
        # Watches the neighbors, where a BGPPeer names a BFDProfile: UDP 3784, 3785 and 4784. It also binds 7784.
        - name: bfdd
          image: herald-frr:0.5.0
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
              # It does not start without any of these.
              add: [NET_BIND_SERVICE, NET_RAW, SYS_ADMIN]
            seccompProfile:
              type: RuntimeDefault
          volumeMounts:
            - name: frr
              mountPath: /var/run/frr
            - name: frr-tmp
              mountPath: /var/tmp
        # Passes Herald's settings on to zebra, such as the one that keeps hosts from taking the node for their router.
        - name: mgmtd
          image: herald-frr:0.5.0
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
              # It does not start without any of these.
              add: [NET_BIND_SERVICE, NET_ADMIN, NET_RAW, SYS_ADMIN]
            seccompProfile:
              type: RuntimeDefault
          volumeMounts:
            - name: frr
              mountPath: /var/run/frr
            - name: frr-tmp
              mountPath: /var/tmp
            # It records its last ten changes here.
            - name: frr-tmp
              mountPath: /var/lib/frr
      volumes:
        - name: frr
          emptyDir:
            medium: Memory
            sizeLimit: 4Mi
        # What a daemon says last when it crashes.
        - name: frr-tmp
          emptyDir:
            sizeLimit: 16Mi
