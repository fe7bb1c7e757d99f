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
  # Speakers are replaced one at a time. An updated speaker reports that it is ready only after it has worked for 40 s,
  # so a bad update stops at the first node. minReadySeconds would also delay a first installation.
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
      # ARP and NDP are spoken on the node's own interfaces.
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
      # Variables of a Service named herald-something would be taken for settings.
      enableServiceLinks: false
      nodeSelector:
        kubernetes.io/os: linux
      # There is no image for other machines.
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
        # A node that Kubernetes has lost sight of goes on announcing for as long as its speaker lives.
        - key: node.kubernetes.io/not-ready
          operator: Exists
          effect: NoExecute
        - key: node.kubernetes.io/unreachable
          operator: Exists
          effect: NoExecute
      # When all speakers stop at once, the last answers for all nodes until another is back. On busy nodes, or with an
      # image to pull, that takes more than a minute; otherwise a speaker stops within seconds.
      terminationGracePeriodSeconds: 180
      containers:
        - name: speaker
          image: herald:0.5.0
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
            # The address that the other speakers reach. With host networking it is the pod's address too.
            - name: HERALD_NETWORK_HOST
              valueFrom:
                fieldRef:
                  apiVersion: v1
                  fieldPath: status.hostIP
            - name: HERALD_DISCOVERY_POD_LABEL_SELECTOR
              value: app.kubernetes.io/name=herald,app.kubernetes.io/component=speaker
            - name: HERALD_CLUSTER_STATE_FOLDER
              value: /run/herald
            # With the key by which the speakers encrypt what they tell each other. The first of them makes it.
            - name: HERALD_ENCRYPTION_SECRET
              value: herald-speakers
          # This cluster's settings (docs/settings.md), each under its variable's name. Read at the start:
          # kubectl rollout restart daemonset/speaker after a change.
          envFrom:
            - configMapRef:
                name: herald-settings
                optional: true
          ports:
            # Akka Management and metrics.
            - name: management
              containerPort: 8558
              protocol: TCP
            # Between speakers: Akka remoting, and the hello by which they see each other live.
            - name: remoting
              containerPort: 7946
              protocol: TCP
            - name: hello
              containerPort: 7946
              protocol: UDP
          # The probes go to the pod's address, which is the node's: nothing need listen on 127.0.0.1.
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
            # Every two seconds, probes would be a fifth of all that a speaker at rest does.
            periodSeconds: 4
            timeoutSeconds: 5
            failureThreshold: 4
          # Slow on purpose: restarting a speaker that is merely starved of CPU makes things worse.
          livenessProbe:
            httpGet:
              path: /alive
              port: management
            periodSeconds: 20
            timeoutSeconds: 10
            failureThreshold: 6
            # One that hangs waits for nobody.
            terminationGracePeriodSeconds: 30
          resources:
            requests:
              # Also its share of a node that is out of processor time, where its hello must go on.
              cpu: 200m
              memory: 160Mi
            limits:
              # The heap ends at 160 MB; with 5,000 addresses Java needs another 80 MB, and the rest is room.
              memory: 320Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            # Capabilities added to a container reach a process of root only. NET_RAW is the only one left.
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
        # For the JVM's temporary files. Nothing is executed from here.
        - name: tmp
          emptyDir:
            sizeLimit: 32Mi
        # With this a container that restarts while the API server is down announces again. In memory, for it
        # holds a key, and is out of date after a reboot.
        - name: state
          emptyDir:
            medium: Memory
            sizeLimit: 4Mi
        # Nobody reads it here. But the kubelet keeps its copy of a ConfigMap only where that is a volume, too;
        # without one it cannot restart a container that takes variables from it while the API server is down.
        - name: settings
          configMap:
            name: herald-settings
            optional: true
