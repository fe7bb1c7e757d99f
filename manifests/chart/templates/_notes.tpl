{{- /*
Renders warnings and notes about the user's values, one per line. NOTES.txt prints them. "helm template" does not print that
file, so they also appear as comments above the DaemonSet.
*/ -}}
{{- define "herald.notes" -}}
{{- $speaker := .Values.speaker }}
{{- $container := include "herald.defaults" . | fromYaml }}
{{- $fatal := include "herald.fatalValues" . }}
{{- if not (include "herald.nodeRules" .) }}
NOTE: The node rules are off, so every move of an address cuts its connections, and a takeover waits until its node has certainly failed. Set speaker.nodeRules.enabled=true to turn them on, which gives the speakers the capability NET_ADMIN.
{{- end }}
{{- if include "herald.ebpf" . }}
NOTE: The speakers have the capability BPF and the nodes' /sys/fs/bpf, for the eBPF program that keeps connections with Cilium and on Talos. If your cluster forbids that, or does not need it, set speaker.nodeRules.ebpf=false.
{{- end }}
{{- with ($speaker.resources).limits }}
{{- if and .memory (include "herald.less" (list .memory $container.resources.limits.memory)) (not (contains "limits.memory" $fatal)) }}
WARNING: speaker.resources.limits.memory is {{ .memory }}, so a speaker may run out of memory. Set it to {{ $container.resources.limits.memory }} or more.
{{- end }}
{{- if and .cpu (include "herald.less" (list .cpu "500m")) }}
WARNING: speaker.resources.limits.cpu is {{ .cpu }}, so a speaker starts slowly and may miss heartbeats. Remove the limit, or set it to 500m or more.
{{- end }}
{{- end }}
{{- range $probe := list "startupProbe" "livenessProbe" "readinessProbe" }}
{{- $default := get $container $probe }}
{{- $given := merge (dict) (get $speaker $probe | default dict) $default }}
{{- if or (lt (int $given.timeoutSeconds) (int $default.timeoutSeconds)) (lt (mul $given.periodSeconds $given.failureThreshold) (mul $default.periodSeconds $default.failureThreshold)) }}
WARNING: speaker.{{ $probe }} may fail on a busy node. Remove it to get timeoutSeconds {{ $default.timeoutSeconds }}, periodSeconds {{ $default.periodSeconds }} and failureThreshold {{ $default.failureThreshold }}.
{{- end }}
{{- end }}
{{- replace "\n" "\nWARNING: " $fatal }}
{{- $durations := (.Files.Get "setting-rules.yaml" | fromYaml).durations }}
{{- range $name, $value := include "herald.settings" . | fromYaml }}
{{- if and (hasKey $durations $name) (regexMatch "^[0-9.]*[1-9][0-9.]*$" (trim $value)) }}
WARNING: settings.{{ $name }} is {{ $value }} without a unit, which means {{ $value }} milliseconds. Write {{ $value }}s for seconds or {{ $value }}ms.
{{- end }}
{{- end }}
{{- include "herald.startNotes" . }}
{{- with .Values.controller }}
Without effect, since Herald has no controller:{{ range $name, $_ := . }} controller.{{ $name }}{{ end }}
{{- end }}
{{- range $reason, $paths := .Files.Get "ignored-values.yaml" | fromYaml }}
{{- $given := list }}
{{- range $path := $paths }}
{{- $value := $.Values }}
{{- range splitList "." $path }}
{{- $value = get ($value | default dict) . }}
{{- end }}
{{- if or $value (kindIs "bool" $value) }}
{{- $given = append $given $path }}
{{- end }}
{{- end }}
{{- with $given }}
Without effect, since {{ $reason }}: {{ join " " . }}
{{- end }}
{{- end }}
{{- end }}

{{- /* Fails the rendering if the values ask for something that Herald does not support. */ -}}
{{- define "herald.refusals" -}}
{{- $speaker := .Values.speaker }}
{{- if and $speaker.frr.onNode (not $speaker.frr.enabled) }}
{{- fail "speaker.frr.onNode has no effect without speaker.frr.enabled" }}
{{- end }}
{{- if eq (toString $speaker.enabled) "false" }}
{{- fail "speaker.enabled is false, but Herald's speakers also assign the addresses: remove it. To announce nothing, create no L2Advertisement or BGPAdvertisement" }}
{{- end }}
{{- if and (.Values.frrk8s | default dict).enabled (not $speaker.frr.enabled) }}
{{- fail "frrk8s.enabled is true, but Herald does not use frr-k8s: set speaker.frr.enabled=true for BGP, or frrk8s.enabled=false for layer 2 only" }}
{{- end }}
{{- if include "herald.replacesMetalLb" . }}
{{- include "herald.migrationRefusals" . }}
{{- end }}
{{- if .Values.configInline }}
{{- fail "configInline is not supported: create IPAddressPools instead, or put its content into the ConfigMap \"config\" under the key \"config\"" }}
{{- end }}
{{- $defaults := (include "herald.defaults" . | fromYaml).resources }}
{{- $requests := merge (dict) (($speaker.resources).requests | default dict) $defaults.requests }}
{{- $fixes := dict "cpu" "remove the limit, or set it to 500m or more" "memory" (printf "set it to %s or more" $defaults.limits.memory) }}
{{- $problems := list }}
{{- range $name, $fix := $fixes }}
{{- $limit := get (($speaker.resources).limits | default dict) $name }}
{{- if and $limit (include "herald.less" (list $limit (get $requests $name))) }}
{{- $problems = append $problems (printf "speaker.resources.limits.%s is %v, less than the request of %v: %s, and no less than the request" $name $limit (get $requests $name) $fix) }}
{{- end }}
{{- end }}
{{- $memory := (($speaker.resources).limits).memory }}
{{- if and $memory (not $problems) (include "herald.less" (list $memory "128Mi")) (not (hasSuffix "-native" (toString $speaker.image.tag))) }}
{{- $problems = append $problems (printf "speaker.resources.limits.memory is %v, but no speaker can start with less than 128Mi: %s" $memory $fixes.memory) }}
{{- end }}
{{- with $problems }}
{{- fail (join "; " .) }}
{{- end }}
{{- end }}

{{- /* Renders the speaker's container from the base manifests, before any values are applied. */ -}}
{{- define "herald.defaults" -}}
{{- range splitList "\n---\n" (.Files.Get "objects/base.yaml") }}
{{- if contains "\nkind: DaemonSet\n" . }}
{{- toYaml (first (fromYaml .).spec.template.spec.containers) }}
{{- end }}
{{- end }}
{{- end }}

{{- /*
Renders "true" if the first of two Kubernetes quantities is less than the second, and otherwise nothing. Invalid quantities
are left for the API server to report.
*/ -}}
{{- define "herald.less" -}}
{{- $units := dict "" 1 "m" 0.001 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 }}
{{- $amounts := list }}
{{- range . }}
{{- $unit := regexFind "[A-Za-z]*$" (toString .) }}
{{- $amounts = append $amounts (mulf (trimSuffix $unit (toString .)) (get $units $unit)) }}
{{- end }}
{{- if and (first $amounts) (lt (first $amounts) (last $amounts)) }}true{{ end }}
{{- end }}
