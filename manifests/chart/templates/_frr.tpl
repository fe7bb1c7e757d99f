{{- /*
Applies the values to FRR's DaemonSet in place. The argument is a dict of .object, .speakers (the speakers' final DaemonSet)
and .Values. FRR's pods copy from the speakers only what they need to run on the same nodes, because any change resets the BGP sessions.
*/ -}}
{{- define "herald.frr" -}}
{{- $pod := .object.spec.template.spec }}
{{- $speaker := .speakers.spec.template.spec }}
{{- range $field, $value := pick $speaker "nodeSelector" "tolerations" "priorityClassName" "runtimeClassName" "imagePullSecrets" "serviceAccountName" }}
{{- $_ := set $pod $field $value }}
{{- end }}
{{- $_ := set $pod.affinity "nodeAffinity" $speaker.affinity.nodeAffinity }}
{{- $image := .Values.speaker.frr.image }}
{{- range $container := concat $pod.initContainers $pod.containers }}
{{- $_ := set $container "image" (printf "%s:%s" $image.repository ($image.tag | default (splitList ":" .image | last))) }}
{{- $_ := set $container "imagePullPolicy" ($image.pullPolicy | default .imagePullPolicy) }}
{{- with include "herald.imageProblem" $container }}
{{- fail (print "FRR could not start with these values:" .) }}
{{- end }}
{{- end }}
{{- end }}
