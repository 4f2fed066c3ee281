# Kills a pod, cuts a node off, and freezes a pod while the CPUs are busy. The cluster has time to recover after each fault.
apiVersion: chaos-mesh.org/v1alpha1
kind: Workflow
metadata:
  name: game-day
spec:
  entry: game-day
  templates:
  - name: game-day
    templateType: Serial
    deadline: 15m
    children: [kill, recover-from-kill, cut-off, recover-from-cut, frozen-and-busy, recover]
  - name: kill
    templateType: PodChaos
    deadline: 10s
    podChaos:
      action: pod-kill
      mode: one
      selector:
        labelSelectors:
          app.kubernetes.io/name: ringhold
          app.kubernetes.io/instance: orders
          app.kubernetes.io/component: server
  - name: recover-from-kill
    templateType: Suspend
    deadline: 90s
  - name: cut-off
    templateType: NetworkChaos
    deadline: 1m
    networkChaos:
      action: partition
      direction: both
      mode: all
      selector:
        labelSelectors:
          app.kubernetes.io/name: ringhold
          app.kubernetes.io/instance: orders
          app.kubernetes.io/component: server
          statefulset.kubernetes.io/pod-name: orders-0
      target:
        mode: all
        selector:
          labelSelectors:
            app.kubernetes.io/name: ringhold
            app.kubernetes.io/instance: orders
            app.kubernetes.io/component: server
          expressionSelectors:
          - {key: statefulset.kubernetes.io/pod-name, operator: NotIn, values: [orders-0]}
  - name: recover-from-cut
    templateType: Suspend
    deadline: 60s
  - name: frozen-and-busy
    templateType: Parallel
    deadline: 2m
    children: [frozen, busy]
  - name: frozen
    templateType: PodChaos
    deadline: 1m
    podChaos:
      action: pod-failure
      mode: one
      selector:
        labelSelectors:
          app.kubernetes.io/name: ringhold
          app.kubernetes.io/instance: orders
          app.kubernetes.io/component: server
          statefulset.kubernetes.io/pod-name: orders-1
  - name: busy
    templateType: StressChaos
    deadline: 1m
    stressChaos:
      mode: all
      containerNames: [kv-server]
      stressors:
        cpu: {workers: 1, load: 80}
      selector:
        labelSelectors:
          app.kubernetes.io/name: ringhold
          app.kubernetes.io/instance: orders
          app.kubernetes.io/component: server
        # The frozen pod has no running container that could be stressed.
        expressionSelectors:
        - {key: statefulset.kubernetes.io/pod-name, operator: NotIn, values: [orders-1]}
  - name: recover
    templateType: Suspend
    deadline: 2m
