{{- /*
Renders the data of the ConfigMap herald-settings: .Values.settings, and the settings that correspond to values of MetalLB's
chart, such as speaker.logLevel.
*/ -}}
{{- define "herald.settings" -}}
{{- $settings := dict }}
{{- range $name, $value := .Values.settings }}
{{- $_ := set $settings $name (kindIs "string" $value | ternary $value (toJson $value)) }}
{{- end }}
{{- $seconds := int .Values.speaker.gratuitousARPInterval }}
{{- $named := dict
  "speaker.gratuitousARPInterval" (list "HERALD_ANNOUNCING_REFRESH_INTERVAL" (gt $seconds 0 | ternary (print $seconds "s") ""))
  "loadBalancerClass" (list "HERALD_SERVICES_LOAD_BALANCER_CLASS" .Values.loadBalancerClass)
  "speaker.logLevel" (list "HERALD_LOG_LEVEL" .Values.speaker.logLevel)
  "speaker.ignoreExcludeLB" (list "HERALD_SERVICES_IGNORE_EXCLUDE_LABEL" .Values.speaker.ignoreExcludeLB)
  "speaker.memberlist.mlBindPort" (list "HERALD_NETWORK_MESH_PORT" (.Values.speaker.memberlist | default dict).mlBindPort)
  "prometheus.metricsPort" (list "HERALD_METRICS_PORT" .Values.prometheus.metricsPort) }}
{{- range $value, $setting := $named }}
{{- if last $setting }}
{{- if hasKey $settings (first $setting) }}
{{- fail (printf "%s and settings.%s are the same setting: leave one of them out" $value (first $setting)) }}
{{- end }}
{{- $_ := set $settings (first $setting) (last $setting | toString) }}
{{- end }}
{{- end }}
{{- if hasKey $settings "HERALD_NODE_RULES_ENABLED" }}
{{- fail "settings.HERALD_NODE_RULES_ENABLED: set speaker.nodeRules.enabled instead, which also grants NET_ADMIN" }}
{{- end }}
{{- if hasKey $settings "HERALD_SPREAD_ENABLED" }}
{{- fail "settings.HERALD_SPREAD_ENABLED: set speaker.spread.enabled instead, which also grants NET_ADMIN" }}
{{- end }}
{{- $withdraw := "HERALD_KUBERNETES_WITHDRAW_DEAD_ENDPOINTS" }}
{{- if hasKey $settings $withdraw }}
{{- fail (printf "settings.%s: give withdrawDeadEndpoints instead, which brings the objects that it takes" $withdraw) }}
{{- end }}
{{- if not .Values.withdrawDeadEndpoints }}
{{- $_ := set $settings $withdraw "false" }}
{{- end }}
{{- toYaml $settings }}
{{- end }}

{{- /*
Renders "true" if the speakers get the node rules, and otherwise nothing. Without a value, running speakers keep what they have,
because a cluster that forbids NET_ADMIN would refuse their new pods.
*/ -}}
{{- define "herald.nodeRules" }}
{{- $enabled := (.Values.speaker.nodeRules).enabled }}
{{- if not (kindIs "bool" $enabled) }}
{{- $pod := (((lookup "apps/v1" "DaemonSet" .Release.Namespace "speaker").spec).template) | default dict }}
{{- $enabled = ne (get (($pod.metadata).labels | default dict) "app.kubernetes.io/name") "herald" }}
{{- range ($pod.spec).containers }}
{{- if and (eq .name "speaker") (has "NET_ADMIN" (((.securityContext).capabilities).add | default list)) }}
{{- $enabled = true }}
{{- end }}
{{- end }}
{{- end }}
{{- if or $enabled (.Values.speaker.spread).enabled }}true{{ end }}
{{- end }}

{{- /*
Renders "true" if the speakers may load the eBPF program, and otherwise nothing. A user who does not create the roles may not
be allowed to list the Nodes, which would fail the rendering.
*/ -}}
{{- define "herald.ebpf" }}
{{- $enabled := (.Values.speaker.nodeRules).ebpf }}
{{- if not (kindIs "bool" $enabled) }}
{{- $enabled = .Capabilities.APIVersions.Has "cilium.io/v2" }}
{{- if and (not $enabled) .Values.rbac.create }}
{{- range (lookup "v1" "Node" "" "").items }}
{{- $enabled = or $enabled (hasPrefix "Talos" (((.status).nodeInfo).osImage | default "")) }}
{{- end }}
{{- end }}
{{- end }}
{{- if and $enabled (include "herald.nodeRules" .) }}true{{ end }}
{{- end }}

{{- /* Renders the name of the speakers' service account. */ -}}
{{- define "herald.account" }}
{{- .Values.speaker.serviceAccount.name | default "speaker" }}
{{- end }}
