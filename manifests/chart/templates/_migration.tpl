{{- /*
Renders "true" if this release still has a DaemonSet of MetalLB, and otherwise nothing. "helm template" and Argo CD cannot tell, so a value can say it.
*/ -}}
{{- define "herald.replacesMetalLb" }}
{{- $checks := (.Values.migration).checks }}
{{- if not (kindIs "bool" $checks) }}
{{- $checks = false }}
{{- range (lookup "apps/v1" "DaemonSet" .Release.Namespace "").items }}
{{- $isOfRelease := eq (dig "metadata" "annotations" "meta.helm.sh/release-name" "" .) $.Release.Name }}
{{- $isHeralds := hasPrefix "herald" (dig "spec" "template" "metadata" "labels" "app.kubernetes.io/name" "" .) }}
{{- $checks = or $checks (and $isOfRelease (not $isHeralds)) }}
{{- end }}
{{- end }}
{{- if $checks }}true{{ end }}
{{- end }}

{{- /* Renders a line for each value with which Herald's pods will probably not run. */ -}}
{{- define "herald.fatalValues" -}}
{{- $speaker := .Values.speaker }}
{{- $memory := (($speaker.resources).limits).memory }}
{{- if and $memory (include "herald.less" (list $memory "200Mi")) (not (hasSuffix "-native" (toString $speaker.image.tag))) }}
speaker.resources.limits.memory is {{ $memory }}, but a speaker uses about 200 MiB even in a small cluster, so expect it to stall or be killed. Set it to {{ (include "herald.defaults" . | fromYaml).resources.limits.memory }} or more.
{{- end }}
{{- if hasSuffix "metallb/speaker" $speaker.image.repository }}
speaker.image.repository is {{ $speaker.image.repository }}, which looks like MetalLB's image. Set it to the repository of Herald's image.
{{- end }}
{{- if regexMatch "^v0[.][0-9]+[.]" (toString $speaker.image.tag) }}
speaker.image.tag is {{ $speaker.image.tag }}, which looks like a version of MetalLB. Herald's tags have no "v". Remove it to get {{ .Chart.AppVersion }}.
{{- end }}
{{- if and $speaker.frr.enabled (not $speaker.frr.onNode) }}
{{- if hasSuffix "frrouting/frr" $speaker.frr.image.repository }}
speaker.frr.image.repository is {{ $speaker.frr.image.repository }}, which looks like the FRR of MetalLB. Remove speaker.frr.image to get Herald's.
{{- else if regexMatch "^v?[0-9]+[.][0-9]+[.][0-9]+$" (toString $speaker.frr.image.tag) }}
speaker.frr.image.tag is {{ $speaker.frr.image.tag }}, which looks like a tag of MetalLB's FRR. Remove it to get the version that this chart was tested with.
{{- end }}
{{- end }}
{{- end }}

{{- /* Renders the FRRConfigurations that MetalLB has not written, if this release runs the frr-k8s that reads them. */ -}}
{{- define "herald.ownFrrConfigurations" }}
{{- if .Capabilities.APIVersions.Has "frrk8s.metallb.io/v1beta1" }}
{{- $definition := lookup "apiextensions.k8s.io/v1" "CustomResourceDefinition" "" "frrconfigurations.frrk8s.metallb.io" }}
{{- if eq (dig "metadata" "annotations" "meta.helm.sh/release-name" "" $definition) .Release.Name }}
{{- range (lookup "frrk8s.metallb.io/v1beta1" "FRRConfiguration" "" "").items }}
{{- $node := trimPrefix "metallb-" .metadata.name }}
{{- if not (and (ne $node .metadata.name) (lookup "v1" "Node" "" $node)) }} {{ .metadata.namespace }}/{{ .metadata.name }}{{ end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{- /* Fails the rendering if replacing MetalLB would cause an outage or a loss. The argument is the chart's context. */ -}}
{{- define "herald.migrationRefusals" -}}
{{- $reasons := dict "values" (include "herald.fatalValues" . | trim) }}
{{- with include "herald.ownFrrConfigurations" . }}
{{- $_ := set $reasons "frrConfigurations" (print "The upgrade would delete frr-k8s and these FRRConfigurations, which MetalLB has not written:" . ". Move them to a release of frr-k8s of its own, or delete them.") }}
{{- end }}
{{- /* MetalLB's chart needs no value for BGP, so its values would silently end all sessions. */}}
{{- if and (not .Values.speaker.frr.enabled) (.Capabilities.APIVersions.Has "metallb.io/v1beta2") }}
{{- if (lookup "metallb.io/v1beta2" "BGPPeer" .Release.Namespace "").items }}
{{- $_ := set $reasons "bgp" "There are BGPPeers, but Herald announces over BGP only with FRR. Set speaker.frr.enabled=true, or delete the BGPPeers." }}
{{- end }}
{{- end }}
{{- $refusals := list }}
{{- range $check, $reason := $reasons }}
{{- if and $reason (not (has $check (($.Values.migration).skipChecks | default list))) }}
{{- $refusals = append $refusals (printf "%s\nTo go on regardless, add %s to the list migration.skipChecks." $reason $check) }}
{{- end }}
{{- end }}
{{- with $refusals }}
{{- fail (print "MetalLB is not replaced, and nothing has changed.\n" (join "\n" .)) }}
{{- end }}
{{- end }}

{{- /*
Renders the hook that runs "herald preflight" before Helm touches MetalLB. The argument is a dict of .chart (the chart's context)
and .daemonSets (the final DaemonSets by name). The Job's objects are deleted when it has ended.
*/ -}}
{{- define "herald.preflight" -}}
{{- $chart := .chart }}
{{- $pod := .daemonSets.speaker.spec.template.spec }}
{{- $speaker := first $pod.containers }}
{{- $objects := $chart.Files.Get "preflight.yaml" | replace "namespace: herald-system" (printf "namespace: %q" $chart.Release.Namespace) }}
{{- range splitList "\n---\n" $objects }}
{{- $object := fromYaml . }}
{{- $isJob := eq $object.kind "Job" }}
{{- $_ := set $object.metadata "annotations" (dict
  "helm.sh/hook" "pre-upgrade"
  "helm.sh/hook-weight" ($isJob | ternary "1" "0")
  "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded"
  "helm.sh/hook-output-log-policy" "hook-failed") }}
{{- if eq $object.kind "ConfigMap" }}
{{- $_ := set $object "data" (dict "manifests.json" (dict "apiVersion" "v1" "kind" "List" "items" (list $.daemonSets.speaker (get $.daemonSets "herald-frr") | compact) | toJson)) }}
{{- else if $isJob }}
{{- $job := mustMerge $object.spec.template.spec (pick $pod "nodeSelector" "affinity" "tolerations" "imagePullSecrets" | deepCopy) }}
{{- $container := mustMerge (first $job.containers) (pick $speaker "image" "imagePullPolicy") }}
{{- $arguments := $container.args }}
{{- range without (($chart.Values.migration).skipChecks | default list) "values" "frrConfigurations" }}
{{- $arguments = append $arguments (print "--skip=" .) }}
{{- end }}
{{- with get ($chart.Values.settings | default dict) "HERALD_SERVICES_CONFIG_MAP" }}
{{- $arguments = append $arguments (print "--config=" .) }}
{{- end }}
{{- $_ := set $container "args" $arguments }}
{{- /* The Job prefers a node that has the image, because it can name the nodes that lack it only if it starts. */}}
{{- $preferred := list }}
{{- range $node := (lookup "v1" "Node" "" "").items }}
{{- if and (not $preferred) (contains (print $speaker.image "\"") (toJson ($node.status).images)) }}
{{- $field := dict "key" "metadata.name" "operator" "In" "values" (list $node.metadata.name) }}
{{- $preferred = list (dict "weight" 100 "preference" (dict "matchFields" (list $field))) }}
{{- end }}
{{- end }}
{{- $_ := set $job.affinity.nodeAffinity "preferredDuringSchedulingIgnoredDuringExecution" $preferred }}
{{- end }}
---
{{ toYaml $object }}
{{- end }}
{{- end }}
