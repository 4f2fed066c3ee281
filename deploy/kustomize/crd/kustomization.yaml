apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- kvclusters.ringhold.io-v1.yml
- kvbackups.ringhold.io-v1.yml
- kvbackupschedules.ringhold.io-v1.yml
- kvkeyspaces.ringhold.io-v1.yml
- kvroles.ringhold.io-v1.yml
- kvusers.ringhold.io-v1.yml
