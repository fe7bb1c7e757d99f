{{- /*
Applies the values to the DaemonSet in place. The argument is a dict of .object (the DaemonSet), .settings, .Values and .Chart.
*/ -}}
{{- define "herald.speaker" -}}
{{- $values := .Values.speaker }}
{{- $settings := .settings }}
{{- $template := .object.spec.template }}
{{- $pod := $template.spec }}
{{- $annotations := dict }}
{{- if $settings }}
{{- $_ := set $annotations "checksum/settings" (toYaml $settings | sha256sum) }}
{{- end }}
{{- if .Values.prometheus.scrapeAnnotations }}
{{- $port := coalesce .Values.prometheus.metricsPort (get $settings "HERALD_NETWORK_MANAGEMENT_PORT") "8558" | toString }}
{{- $_ := mustMerge $annotations (dict "prometheus.io/scrape" "true" "prometheus.io/port" $port) }}
{{- end }}
{{- /* Drop the manifests' scrape annotations. With a PodMonitor, they would make Prometheus scrape each pod twice. */}}
{{- $inherited := omit ($template.metadata.annotations | default dict) "prometheus.io/scrape" "prometheus.io/port" }}
{{- $annotations = mustMergeOverwrite $inherited $annotations $values.podAnnotations }}
{{- $_ := unset $template.metadata "annotations" }}
{{- if $annotations }}
{{- $_ := set $template.metadata "annotations" $annotations }}
{{- end }}
{{- $_ := mustMergeOverwrite $template.metadata.labels $values.labels }}
{{- range $field := list "nodeSelector" "affinity" }}
{{- $_ := set $pod $field (mustMergeOverwrite (get $pod $field | default dict) (get $values $field)) }}
{{- end }}
{{- $tolerations := list }}
{{- range $pod.tolerations }}
{{- if or $values.tolerateMaster (not (hasPrefix "node-role.kubernetes.io/" (.key | default ""))) }}
{{- $tolerations = append $tolerations . }}
{{- end }}
{{- end }}
{{- $_ := set $pod "tolerations" (concat $tolerations $values.tolerations) }}
{{- range $field := list "priorityClassName" "runtimeClassName" "securityContext" }}
{{- with get $values $field }}
{{- $_ := set $pod $field . }}
{{- end }}
{{- end }}
{{- if not (kindIs "invalid" $values.revisionHistoryLimit) }}
{{- $_ := set .object.spec "revisionHistoryLimit" (int $values.revisionHistoryLimit) }}
{{- end }}
{{- $strategy := mustMergeOverwrite .object.spec.updateStrategy ($values.updateStrategy | default dict) }}
{{- if eq $strategy.type "OnDelete" }}
{{- $_ := unset $strategy "rollingUpdate" }}
{{- end }}
{{- with .Values.imagePullSecrets }}
{{- $_ := set $pod "imagePullSecrets" . }}
{{- end }}
{{- $_ := set $pod "serviceAccountName" ($values.serviceAccount.name | default $pod.serviceAccountName) }}
{{- $ports := dict
  "management" "HERALD_NETWORK_MANAGEMENT_PORT"
  "remoting" "HERALD_NETWORK_MESH_PORT"
  "hello" "HERALD_NETWORK_MESH_PORT" }}
{{- $container := first $pod.containers }}
{{- $_ := set $container "image" (printf "%s:%s" $values.image.repository ($values.image.tag | default .Chart.AppVersion)) }}
{{- $_ := set $container "imagePullPolicy" ($values.image.pullPolicy | default $container.imagePullPolicy) }}
{{- $_ := set $container "resources" (mustMergeOverwrite ($container.resources | default dict) ($values.resources | default dict)) }}
{{- range $probe := list "startupProbe" "livenessProbe" "readinessProbe" }}
{{- $given := get $values $probe | default dict }}
{{- $_ := mustMergeOverwrite (get $container $probe) (omit $given "enabled" "port") }}
{{- if eq (toString $given.enabled) "false" }}
{{- $_ := unset $container $probe }}
{{- end }}
{{- end }}
{{- range $port := $container.ports }}
{{- with get $settings (get $ports $port.name) }}
{{- $_ := set $port "containerPort" (atoi .) }}
{{- end }}
{{- end }}
{{- range $container.env }}
{{- if hasKey $settings .name }}
{{- fail (printf "settings.%s has no effect: the speaker's pod sets it" .name) }}
{{- end }}
{{- end }}
{{- $_ := set $pod "containers" (concat $pod.containers ($values.extraContainers | default list)) }}
{{- end }}
