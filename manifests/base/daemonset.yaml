apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: speaker
  namespace: herald-system
  labels:
    app.kubernetes.io/name: herald
    app.kubernetes.io/component: speaker
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: herald
      app.kubernetes.io/component: speaker
  # Speakers are replaced one at a time. The first updated speaker reports that it is ready only after it has worked for 40 s,
  # so a bad update stops there. minReadySeconds is not used, because it would also delay the others and a first installation.
  updateStrategy:
    type: RollingUpdate
    rollingUpdate:
      maxUnavailable: 1
  template:
    metadata:
      labels:
        app.kubernetes.io/name: herald
        app.kubernetes.io/component: speaker
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "8558"
    spec:
      serviceAccountName: speaker
      priorityClassName: system-node-critical
      # The speaker sends and receives ARP and NDP on the node's own interfaces.
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
      # Service links are off, because the speaker would read the variables for a Service named herald-* as settings.
      enableServiceLinks: false
      nodeSelector:
        kubernetes.io/os: linux
      # The image exists only for these architectures.
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
              - matchExpressions:
                  - key: kubernetes.io/arch
                    operator: In
                    values: [amd64, arm64]
      tolerations:
        - key: node-role.kubernetes.io/control-plane
          operator: Exists
          effect: NoSchedule
        - key: node-role.kubernetes.io/master
          operator: Exists
          effect: NoSchedule
        # The speaker is not evicted from a node that is not ready or unreachable, so it keeps announcing while it runs.
        - key: node.kubernetes.io/not-ready
          operator: Exists
          effect: NoExecute
        - key: node.kubernetes.io/unreachable
          operator: Exists
          effect: NoExecute
      # A speaker normally stops within seconds. But if all speakers stop at once, the last one answers ARP and NDP for all
      # nodes until another is back. That can take over a minute on busy nodes, or if an image has to be pulled.
      terminationGracePeriodSeconds: 180
      containers:
        - name: speaker
          image: herald:0.9.0
          imagePullPolicy: IfNotPresent
          args: [speaker]
          env:
            - name: HERALD_NODE_NAME
              valueFrom:
                fieldRef:
                  apiVersion: v1
                  fieldPath: spec.nodeName
            - name: HERALD_NODE_NAMESPACE
              valueFrom:
                fieldRef:
                  apiVersion: v1
                  fieldPath: metadata.namespace
            # The other speakers connect to this address. With host networking it is the pod's address too.
            - name: HERALD_NETWORK_HOST
              valueFrom:
                fieldRef:
                  apiVersion: v1
                  fieldPath: status.hostIP
            - name: HERALD_DISCOVERY_POD_LABEL_SELECTOR
              value: app.kubernetes.io/name=herald,app.kubernetes.io/component=speaker
            - name: HERALD_CLUSTER_STATE_FOLDER
              value: /run/herald
            # This Secret holds the key that encrypts the traffic between speakers. The first speaker creates it.
            - name: HERALD_ENCRYPTION_SECRET
              value: herald-speakers
          # This ConfigMap holds the cluster's settings (docs/settings.md) under their variable names. Speakers read them
          # only at startup, so run "kubectl rollout restart daemonset/speaker" after a change.
          envFrom:
            - configMapRef:
                name: herald-settings
                optional: true
          ports:
            # This port serves Akka Management and the metrics.
            - name: management
              containerPort: 8558
              protocol: TCP
            # Speakers use these ports among themselves: TCP for Akka remoting, and UDP for heartbeats.
            - name: remoting
              containerPort: 7946
              protocol: TCP
            - name: hello
              containerPort: 7946
              protocol: UDP
          # The kubelet probes the pod's address, which is the node's, so the speaker need not listen on 127.0.0.1.
          startupProbe:
            httpGet:
              path: /alive
              port: management
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 60
            terminationGracePeriodSeconds: 30
          readinessProbe:
            httpGet:
              path: /ready
              port: management
            # With a period of 2 s, the probes would cause a fifth of an idle speaker's work.
            periodSeconds: 4
            timeoutSeconds: 5
            failureThreshold: 4
          # The liveness probe is slow on purpose, because restarting a speaker that is only short of CPU makes things worse.
          livenessProbe:
            httpGet:
              path: /alive
              port: management
            periodSeconds: 20
            timeoutSeconds: 10
            failureThreshold: 6
            # A speaker that hangs cannot answer for other nodes, so it does not need the pod's long grace period.
            terminationGracePeriodSeconds: 30
          resources:
            requests:
              # The request also sets the speaker's CPU share on an overloaded node, where it must keep sending heartbeats.
              cpu: 200m
              memory: 160Mi
            limits:
              # The heap is limited to 192 MB. With 5,000 addresses the JVM needs another 80 MB, and the rest is headroom.
              memory: 320Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            # The speaker runs as root, because added capabilities take effect only for root. All but NET_RAW are dropped.
            runAsUser: 0
            capabilities:
              drop: [ALL]
              add: [NET_RAW]
            seccompProfile:
              type: RuntimeDefault
          volumeMounts:
            - name: tmp
              mountPath: /tmp
            - name: state
              mountPath: /run/herald
            - name: settings
              mountPath: /run/herald-settings
              readOnly: true
      volumes:
        # This volume holds the JVM's temporary files. Nothing is executed from it.
        - name: tmp
          emptyDir:
            sizeLimit: 32Mi
        # The speaker saves its state here, so that it can announce again if its container restarts while the API server is
        # down. The volume is in memory, because the state includes a key and is outdated after a reboot.
        - name: state
          emptyDir:
            medium: Memory
            sizeLimit: 4Mi
        # The speaker does not read this volume. It makes the kubelet keep a copy of the ConfigMap, which the kubelet needs
        # for envFrom when it restarts the container while the API server is down.
        - name: settings
          configMap:
            name: herald-settings
            optional: true
