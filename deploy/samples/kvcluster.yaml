# Three nodes, small enough for a laptop: kubectl apply -f deploy/samples/kvcluster.yaml && kubectl get kvc -w
apiVersion: ringhold.io/v1alpha1
kind: KvCluster
metadata:
  name: orders
spec:
  version: "0.3.0"
  replicas: 3
  resources:
    requests: {cpu: 500m, memory: 768Mi} # GKE Autopilot demands 500m of pods that must be on different machines
    limits: {memory: 1Gi}
  storage:
    size: 5Gi
  tls: {} # encrypts everything and asks callers who they are: docs/operate/security.md
  topology:
    hosts: Preferred # a laptop has one machine; where there are more, Required
