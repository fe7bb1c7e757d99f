{{- /* The CRDs are templates instead of files in crds/, so that "helm upgrade" updates them. "helm uninstall" keeps them. */ -}}
{{- if .Values.crds.enabled }}
{{- range splitList "\n---\n" (.Files.Get "objects/definitions.yaml") }}
{{- $definition := fromYaml . }}
{{- $keep := dict "annotations" (dict "helm.sh/resource-policy" "keep") }}
{{- if ($.Values.dhcp | default dict).enabled }}
{{- /* Argo CD must create the CRDs before the objects of dhcp.yaml. */}}
{{- $_ := set $keep.annotations "argocd.argoproj.io/sync-wave" "-2" }}
{{- end }}
{{- $_ := set $definition "metadata" (mustMerge $keep $definition.metadata) }}
---
{{ toYaml $definition }}
{{- end }}
{{- end }}
