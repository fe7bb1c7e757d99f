{{- $prometheus := .Values.prometheus }}
{{- $labels := dict "app.kubernetes.io/name" "herald" "app.kubernetes.io/component" "speaker" }}
{{- range $kind := list "PodMonitor" "ServiceMonitor" }}
{{- $monitor := get $prometheus (untitle $kind) }}
{{- if $monitor.enabled }}
{{- $about := $monitor.speaker | default $monitor }}
{{- $token := dict "credentials" (dict "name" "herald-token" "key" "token") }}
{{- $endpoint := dict "port" "management" "path" "/metrics" "authorization" $token "scheme" "https" "tlsConfig" (dict "insecureSkipVerify" true) }}
{{- range $field := list "interval" "relabelings" "metricRelabelings" }}
{{- with get $monitor $field }}
{{- $_ := set $endpoint $field . }}
{{- end }}
{{- end }}
---
apiVersion: monitoring.coreos.com/v1
kind: {{ $kind }}
metadata:
  name: herald-speaker
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- toYaml (merge (dict) $about.additionalLabels $labels) | nindent 4 }}
  {{- with $about.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  jobLabel: {{ $monitor.jobLabel | quote }}
  selector:
    matchLabels:
      {{- toYaml $labels | nindent 6 }}
  {{ eq $kind "PodMonitor" | ternary "podMetricsEndpoints" "endpoints" }}:
    - {{- toYaml $endpoint | nindent 6 }}
{{- end }}
{{- end }}
{{- with $prometheus.prometheusRule }}
{{- if .enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: herald
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- toYaml (merge (dict) .additionalLabels $labels) | nindent 4 }}
  {{- with .annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- $.Files.Get "objects/prometheus-rules.yaml" | nindent 2 }}
{{- end }}
{{- end }}
{{- if and $prometheus.rbacPrometheus $prometheus.serviceAccount }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: herald-prometheus
  namespace: {{ .Release.Namespace | quote }}
rules:
  - apiGroups: [""]
    resources: [pods, services, endpoints]
    verbs: [get, list, watch]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: herald-prometheus
  namespace: {{ .Release.Namespace | quote }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: herald-prometheus
subjects:
  - kind: ServiceAccount
    name: {{ $prometheus.serviceAccount | quote }}
    namespace: {{ required "prometheus.namespace is missing: where Prometheus's service account is" $prometheus.namespace | quote }}
{{- end }}
