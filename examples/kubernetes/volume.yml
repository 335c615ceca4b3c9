# The results of one campaign. Pods on several nodes write to it, so its storage class must support ReadWriteMany.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: raftsim-results
spec:
  accessModes: [ReadWriteMany]
  # storageClassName: nfs
  resources:
    requests: {storage: 5Gi}
