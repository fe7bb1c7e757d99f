{{- /*
These are hooks, because Helm cannot create a custom resource together with its CRD. The objects belong to the user
afterwards, so only an installation, or the upgrade that turns the value on, creates those that are missing. A template
cannot read earlier values, so objects.yaml marks the DaemonSet while this one is off.
*/ -}}
{{- if (.Values.dhcp | default dict).enabled }}
{{- $speakers := lookup "apps/v1" "DaemonSet" .Release.Namespace "speaker" }}
{{- if or .Release.IsInstall (dig "metadata" "annotations" "herald.io/chart-dhcp" "" $speakers) }}
{{- range $kind, $spec := dict "IPAddressPool" "{dhcp: {}}" "L2Advertisement" "{ipAddressPools: [dhcp]}" }}
{{- $exists := false }}
{{- if $.Capabilities.APIVersions.Has (print "metallb.io/v1beta1/" $kind) }}
{{- $exists = lookup "metallb.io/v1beta1" $kind $.Release.Namespace "dhcp" }}
{{- end }}
{{- if not $exists }}
---
apiVersion: metallb.io/v1beta1
kind: {{ $kind }}
metadata:
  name: dhcp
  namespace: {{ $.Release.Namespace | quote }}
  annotations:
    helm.sh/hook: post-install,post-upgrade
spec: {{ $spec }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
