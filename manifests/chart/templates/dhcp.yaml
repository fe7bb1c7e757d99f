{{- /*
These are hooks, because Helm cannot create a custom resource together with its CRD. Helm would replace
a hook's object in each upgrade, so they are left out once the pool exists.
*/ -}}
{{- if (.Values.dhcp | default dict).enabled }}
{{- $exists := false }}
{{- if .Capabilities.APIVersions.Has "metallb.io/v1beta1/IPAddressPool" }}
{{- $exists = lookup "metallb.io/v1beta1" "IPAddressPool" .Release.Namespace "dhcp" }}
{{- end }}
{{- if not $exists }}
{{- range $kind, $spec := dict "IPAddressPool" "{dhcp: {}}" "L2Advertisement" "{ipAddressPools: [dhcp]}" }}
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
