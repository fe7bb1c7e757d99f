{{- /* Renders a line for each invalid setting that would make a speaker exit. */ -}}
{{- define "herald.settingProblems" -}}
{{- $settings := include "herald.settings" . | fromYaml }}
{{- $rules := .Files.Get "setting-rules.yaml" | fromYaml }}
{{- range $name, $value := $settings }}
{{- if and (has $name $rules.flags) (not (regexMatch "^(true|false|yes|no|on|off)$" $value)) }}
settings.{{ $name }} is {{ quote $value }}: give true or false
{{- end }}
{{- with get $rules.texts $name }}
{{- if not (regexMatch (printf "^(%s)$" (first .)) $value) }}
settings.{{ $name }} is {{ quote $value }}: give {{ last . }}
{{- end }}
{{- end }}
{{- with get $rules.numbers $name | default (get $rules.durations $name) }}
{{- $amount := include "herald.amount" $value | float64 }}
{{- $inRange := and (ge $amount (include "herald.amount" .min | float64)) (le $amount (include "herald.amount" .max | float64)) }}
{{- $strayUnit := and (hasKey $rules.numbers $name) (regexMatch "[a-z]$" $value) }}
{{- if or $strayUnit (not (or $inRange (and .zero (eq $amount 0.0)))) }}
settings.{{ $name }} is {{ quote $value }}: give {{ .min }} to {{ .max }}{{ if .zero }}, or 0{{ end }}
{{- end }}
{{- end }}
{{- end }}
{{- $millis := dict }}
{{- range $name, $rule := $rules.durations }}
{{- with get $settings $name | default $rule.default }}
{{- $_ := set $millis $name (include "herald.amount" . | float64) }}
{{- end }}
{{- end }}
{{- if lt $millis.HERALD_LIVENESS_HELLO_DEADLINE (mulf 5 $millis.HERALD_LIVENESS_HELLO_INTERVAL) }}
settings.HERALD_LIVENESS_HELLO_DEADLINE must be at least five times HERALD_LIVENESS_HELLO_INTERVAL
{{- end }}
{{- if lt $millis.HERALD_LIVENESS_STALLED_DEADLINE $millis.HERALD_LIVENESS_HELLO_DEADLINE }}
settings.HERALD_LIVENESS_STALLED_DEADLINE must be at least HERALD_LIVENESS_HELLO_DEADLINE
{{- end }}
{{- $shorter := "" }}
{{- range list "HERALD_ALLOCATOR_LEASE_RETRY_PERIOD" "HERALD_ALLOCATOR_LEASE_RENEW_DEADLINE" "HERALD_ALLOCATOR_LEASE_DURATION" }}
{{- if hasKey $millis . }}
{{- if $shorter }}
{{- if ge (get $millis $shorter) (get $millis .) }}
settings.{{ $shorter }} must be shorter than {{ . }}
{{- end }}
{{- end }}
{{- $shorter = . }}
{{- end }}
{{- end }}
{{- if and (eq (get $settings "HERALD_DISCOVERY_METHOD") "list") (not $settings.HERALD_DISCOVERY_CONTACT_POINTS) }}
settings.HERALD_DISCOVERY_METHOD is list: name the speakers in HERALD_DISCOVERY_CONTACT_POINTS
{{- end }}
{{- /* Helm cannot compile Java's regular expressions, so this finds only the usual mistake: a leading *, + or ?. */}}
{{- if regexMatch "(^|,) *[*+?]" (get $settings "HERALD_NETWORK_EXCLUDED_INTERFACES") }}
settings.HERALD_NETWORK_EXCLUDED_INTERFACES takes regular expressions: write .* for any text
{{- end }}
{{- $taken := dict }}
{{- range $name, $port := include "herald.ports" . | fromYaml }}
{{- with get $taken $port }}
{{ . }} and {{ $name }} are both {{ $port }}: give them different ports
{{- end }}
{{- $_ := set $taken $port $name }}
{{- end }}
{{- end }}

{{- /* Renders the ports on which a speaker listens, as a map from the name of the value that sets a port to its number. */ -}}
{{- define "herald.ports" -}}
{{- $settings := include "herald.settings" . | fromYaml }}
settings.HERALD_NETWORK_MANAGEMENT_PORT: {{ $settings.HERALD_NETWORK_MANAGEMENT_PORT | default "8558" | quote }}
{{ if (.Values.speaker.memberlist).mlBindPort }}speaker.memberlist.mlBindPort{{ else }}settings.HERALD_NETWORK_MESH_PORT{{ end }}: {{ $settings.HERALD_NETWORK_MESH_PORT | default "7946" | quote }}
{{- if int $settings.HERALD_METRICS_PORT }}
{{ if .Values.prometheus.metricsPort }}prometheus.metricsPort{{ else }}settings.HERALD_METRICS_PORT{{ end }}: {{ quote $settings.HERALD_METRICS_PORT }}
{{- end }}
{{- end }}

{{- /* Renders a number as it is, a HOCON duration in milliseconds, and anything else as -1. */ -}}
{{- define "herald.amount" -}}
{{- $number := regexFind "^[+]?[0-9]*[.]?[0-9]+([eE][-+]?[0-9]+)?" (trim .) }}
{{- $unit := trim . | trimPrefix $number | trim }}
{{- $amount := -1 }}
{{- range $names, $factor := dict "ns|nano(second)?s?" 1e-6 "us|micro(second)?s?" 1e-3 "|ms|milli(second)?s?" 1 "s|seconds?" 1e3 "m|minutes?" 6e4 "h|hours?" 36e5 "d|days?" 864e5 }}
{{- if and $number (regexMatch (printf "^(%s)$" $names) $unit) }}
{{- $amount = mulf $number $factor }}
{{- end }}
{{- end }}
{{- $amount }}
{{- end }}
