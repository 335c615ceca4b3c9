# Mounts the results for an hour. kubectl cp needs a running container with tar, which the raftsim image lacks.
apiVersion: v1
kind: Pod
metadata:
  name: raftsim-fetch
spec:
  restartPolicy: Never
  terminationGracePeriodSeconds: 1
  securityContext:
    runAsUser: 65532
    runAsGroup: 65532
  containers:
    - name: fetch
      image: busybox:1.36
      command: [sleep, "3600"]
      volumeMounts:
        - name: results
          mountPath: /results
          readOnly: true
  volumes:
    - name: results
      persistentVolumeClaim:
        claimName: raftsim-results
