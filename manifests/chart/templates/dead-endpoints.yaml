{{- /*
Renders the permission to mark pods on dead nodes as not ready, and the admission policy that restricts it. All are ordinary
objects, so that Flux and Argo CD repair and prune them. The policy is annotated to be kept, so the permission never outlives
it. Argo CD creates the policy first, because of its sync wave.

Helm creates the policy a moment after the permission. That is safe unless speakers already run, so in that case a missing
policy is a hook, which Helm applies first. The hook has Helm's ownership metadata, so that the next upgrade adopts it.
*/ -}}
{{- if .Values.withdrawDeadEndpoints }}
{{- $account := printf ":%s:%s" .Release.Namespace (include "herald.account" .) }}
{{- $speakers := lookup "apps/v1" "DaemonSet" .Release.Namespace "speaker" }}
{{- range splitList "\n---\n" (.Files.Get "objects/dead-endpoints-policy.yaml") }}
{{- $object := . | replace ":speaker" $account | fromYaml }}
{{- $_ := set $object.metadata.annotations "helm.sh/resource-policy" "keep" }}
{{- if and $speakers (not (lookup $object.apiVersion $object.kind "" $object.metadata.name)) }}
{{- $_ := set $object.metadata.annotations "helm.sh/hook" "pre-install,pre-upgrade" }}
{{- $_ := set $object.metadata.annotations "meta.helm.sh/release-name" $.Release.Name }}
{{- $_ := set $object.metadata.annotations "meta.helm.sh/release-namespace" $.Release.Namespace }}
{{- $_ := set $object.metadata.labels "app.kubernetes.io/managed-by" "Helm" }}
{{- end }}
---
{{ toYaml $object }}
{{- end }}
{{- if .Values.rbac.create }}
{{- range .Files.Get "objects/dead-endpoints-right.yaml" | splitList "\n---\n" }}
{{- $object := fromYaml . }}
{{- range $object.subjects }}
{{- $_ := set . "namespace" $.Release.Namespace }}
{{- $_ := set . "name" (include "herald.account" $) }}
{{- end }}
---
{{ toYaml $object }}
{{- end }}
{{- end }}
{{- end }}
