# Merges the results of k8s-job.yml, with the same image. Apply it when that Job has ended.
apiVersion: batch/v1
kind: Job
metadata:
  name: raftsim-merge
spec:
  backoffLimit: 0 # a finding fails the Job, and a retry would give the same result
  template:
    spec:
      restartPolicy: Never
      securityContext:
        runAsNonRoot: true
        fsGroup: 65532
      containers:
        - name: raftsim
          image: raftsim/raftsim
          # A later merge would take an empty .jsonl file for a damaged shard.
          args: [merge, /results, --out=/results/findings.ndjson]
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          resources:
            requests: {cpu: "1", memory: 256Mi}
          volumeMounts:
            - name: results
              mountPath: /results
      volumes:
        - name: results
          persistentVolumeClaim:
            claimName: raftsim-results
