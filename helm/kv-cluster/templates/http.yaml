{{- $name := include "kv-cluster.name" . }}
{{- if and (or .Values.ingress.host .Values.httpRoute.parentRefs) (not (include "kv-cluster.hasTls" .)) }}
{{- fail "ingress and httpRoute need spec.tls: without it, everybody who reaches them can read and delete all data" }}
{{- end }}
{{- if .Values.ingress.host }}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "kv-cluster.labels" . | nindent 4 }}
  annotations: {{- toYaml .Values.ingress.annotations | nindent 4 }}
spec:
  {{- with .Values.ingress.className }}
  ingressClassName: {{ . }}
  {{- end }}
  tls:
  - hosts: [{{ .Values.ingress.host | quote }}]
    secretName: {{ .Values.ingress.secretName | quote }}
  rules:
  - host: {{ .Values.ingress.host | quote }}
    http:
      paths:
      - path: /
        pathType: Prefix
        backend:
          service: {name: {{ $name }}, port: {name: http}}
{{- end }}
{{- if .Values.httpRoute.parentRefs }}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "kv-cluster.labels" . | nindent 4 }}
spec:
  parentRefs: {{- toYaml .Values.httpRoute.parentRefs | nindent 4 }}
  hostnames: {{- toYaml .Values.httpRoute.hostnames | nindent 4 }}
  rules:
  - backendRefs: [{name: {{ $name }}, port: 7600}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: BackendTLSPolicy
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "kv-cluster.labels" . | nindent 4 }}
spec:
  targetRefs: [{group: "", kind: Service, name: {{ $name }}, sectionName: http}]
  validation:
    hostname: {{ $name }}.{{ .Release.Namespace }}.svc
    caCertificateRefs: [{group: "", kind: ConfigMap, name: {{ $name }}-ca}]
{{- end }}
