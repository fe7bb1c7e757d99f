{{- /* Renders the objects of the kustomize overlay that the values select, and applies the values to them. */ -}}
{{- $speaker := .Values.speaker }}
{{- include "herald.refusals" . }}
{{- $overlay := $speaker.frr.onNode | ternary "bgp-frr-on-node" ($speaker.frr.enabled | ternary "bgp" "base") }}
{{- if ($speaker.spread | default dict).enabled }}
{{- $overlay = printf "%s-spread" $overlay | trimPrefix "base-" }}
{{- else if include "herald.nodeRules" . }}
{{- $overlay = printf "%s-node-rules" $overlay | trimPrefix "base-" }}
{{- end }}
{{- $left := list }}
{{- if not .Values.rbac.create }}
{{- $left = list "Role" "RoleBinding" "ClusterRole" "ClusterRoleBinding" }}
{{- end }}
{{- if not $speaker.serviceAccount.create }}
{{- $left = append $left "ServiceAccount" }}
{{- end }}
{{- $settings := include "herald.settings" . | fromYaml }}
{{- /* If a setting renames the ConfigMap or the Lease, the Role's resourceNames must use the new name too. */}}
{{- $names := dict
  "config" (get $settings "HERALD_SERVICES_CONFIG_MAP")
  "herald-allocator" (get $settings "HERALD_ALLOCATOR_LEASE_NAME") }}
{{- $namespace := printf "namespace: %q" .Release.Namespace }}
{{- $objects := .Files.Get (printf "objects/%s.yaml" $overlay) }}
{{- if .Capabilities.APIVersions.Has "security.openshift.io/v1" }}
{{- $objects = printf "%s\n---\n%s" $objects (.Files.Get "objects/openshift.yaml") }}
{{- end }}
{{- $parsed := list }}
{{- $daemonSets := dict }}
{{- range $objects | replace "namespace: herald-system" $namespace | splitList "\n---\n" }}
{{- $object := fromYaml . }}
{{- $parsed = append $parsed $object }}
{{- if eq $object.kind "DaemonSet" }}
{{- $_ := set $daemonSets $object.metadata.name $object }}
{{- end }}
{{- end }}
{{- with $object := $daemonSets.speaker }}
{{- if include "herald.ebpf" $ }}
{{- /* Each addition of the component's patch appends to one of these lists. */}}
{{- $pod := $object.spec.template.spec }}
{{- $container := first $pod.containers }}
{{- $owners := dict "add" $container.securityContext.capabilities "volumeMounts" $container "volumes" $pod }}
{{- range $.Files.Get "objects/ebpf-patch.yaml" | fromYamlArray }}
{{- if eq .op "add" }}
{{- $list := base (dir .path) }}
{{- $owner := get $owners $list }}
{{- $_ := set $owner $list (append (get $owner $list) .value) }}
{{- end }}
{{- end }}
{{- end }}
{{- include "herald.speaker" (dict "object" $object "settings" $settings "Values" $.Values "Chart" $.Chart) }}
{{- if not ($.Values.dhcp | default dict).enabled }}
{{- $_ := set $object.metadata "annotations" (merge (dict "herald.io/chart-dhcp" "disabled") ($object.metadata.annotations | default dict)) }}
{{- end }}
{{- with print (include "herald.podProblems" $object) (include "herald.settingProblems" $) }}
{{- fail (print "the speakers could not start with these values:" .) }}
{{- end }}
{{- end }}
{{- with get $daemonSets "herald-frr" }}
{{- include "herald.frr" (dict "object" . "speakers" $daemonSets.speaker "Values" $.Values) }}
{{- end }}
{{- /* A user who does not create the roles may not be allowed to create those of the hook either. */}}
{{- if and .Values.rbac.create (include "herald.replacesMetalLb" .) }}
{{- include "herald.preflight" (dict "chart" . "daemonSets" $daemonSets) }}
{{- end }}
{{- range $object := $parsed }}
{{- if eq $object.kind "ServiceAccount" }}
{{- $_ := set $object.metadata "name" ($speaker.serviceAccount.name | default $object.metadata.name) }}
{{- with $speaker.serviceAccount.annotations }}
{{- $_ := set $object.metadata "annotations" . }}
{{- end }}
{{- end }}
{{- range $subject := $object.subjects }}
{{- $_ := set $subject "name" ($speaker.serviceAccount.name | default $subject.name) }}
{{- end }}
{{- range $rule := $object.rules }}
{{- if $rule.resourceNames }}
{{- $renamed := list }}
{{- range $rule.resourceNames }}
{{- $renamed = append $renamed (get $names . | default .) }}
{{- end }}
{{- $_ := set $rule "resourceNames" $renamed }}
{{- end }}
{{- end }}
{{- if not (has $object.kind $left) }}
---
{{- if and (eq $object.kind "DaemonSet") (eq $object.metadata.name "speaker") }}
{{- include "herald.notes" $ | replace "\n" "\n# " }}
{{- end }}
{{ toYaml $object }}
{{- end }}
{{- end }}
{{- if $settings }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: herald-settings
  namespace: {{ .Release.Namespace | quote }}
  labels:
    app.kubernetes.io/name: herald
data:
  {{- toYaml $settings | nindent 2 }}
{{- end }}
