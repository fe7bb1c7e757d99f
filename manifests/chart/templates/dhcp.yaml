{{- /*
Renders the pool "dhcp" and its L2Advertisement. They are hooks, because Helm cannot create a custom resource together with
its CRD. They belong to the user afterwards, so missing ones are created only by an installation, or by the upgrade that
turns dhcp.enabled on. A template cannot read earlier values, so objects.yaml annotates the DaemonSet while dhcp.enabled is
off.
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
