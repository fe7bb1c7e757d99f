{{- /*
Renders the admission policy that protects the pools. Like the CRDs, it outlives the release. An object that exists but does not
belong to the release is left alone, because Helm would refuse the upgrade, and the pools are protected already.
*/ -}}
{{- $namespace := eq .Release.Namespace "metallb-system" | ternary "herald-system" .Release.Namespace }}
{{- range .Files.Get "objects/keep-pools.yaml" | replace "herald-system" (quote $namespace) | splitList "\n---\n" }}
{{- $object := fromYaml . }}
{{- $live := lookup $object.apiVersion $object.kind "" $object.metadata.name }}
{{- $owner := ($live.metadata).annotations | default dict }}
{{- if or (not $live) (and (eq (get $owner "meta.helm.sh/release-name") $.Release.Name) (eq (get $owner "meta.helm.sh/release-namespace") $.Release.Namespace)) }}
{{- $_ := set $object.metadata "annotations" (dict "helm.sh/resource-policy" "keep") }}
---
{{ toYaml $object }}
{{- end }}
{{- end }}
