# An Indexed Job that fuzzes on 16 Pods. It has not run on Kubernetes; see docs/many-machines.md.
#
# Set the image, whose entry point must be raftsim. Keep JOB_COMPLETIONS and maxFailedIndexes equal to completions.
# When the Job has ended, merge.yml runs:
#
#   raftsim merge /results
apiVersion: batch/v1
kind: Job
metadata:
  name: raftsim-fuzz
spec:
  completionMode: Indexed
  completions: 16
  parallelism: 16
  # A failure ends only its own shard.
  backoffLimitPerIndex: 2
  maxFailedIndexes: 16
  podFailurePolicy:
    rules: # the first match wins
      # 1 is a failure and 3 an inconclusive history check. A retry would give the same result.
      - action: FailIndex
        onExitCodes:
          containerName: raftsim
          operator: In
          values: [1, 3]
      # 2 is an invalid command line or a bug in raftsim, which affects every shard.
      - action: FailJob
        onExitCodes:
          containerName: raftsim
          operator: In
          values: [2]
      # 5 is an interrupted shard, for example on a drained node. A new Pod resumes its results file.
      - action: Ignore
        onExitCodes:
          containerName: raftsim
          operator: In
          values: [5]
      # The same applies to a Pod that was killed before it could exit.
      - action: Ignore
        onPodConditions:
          - type: DisruptionTarget
  template:
    spec:
      restartPolicy: Never
      securityContext:
        runAsNonRoot: true
        fsGroup: 65532 # lets the image's user write to the volume
      containers:
        - name: raftsim
          image: raftsim/raftsim
          # Kubernetes sets JOB_COMPLETION_INDEX, the shard index. Shards are bounded by --count, not --time,
          # so that a resumed Pod knows how much work remains.
          args:
            - fuzz
            - --count=100000
            - --resume=/results/part-$(JOB_COMPLETION_INDEX).jsonl
            # For an image that contains a compose project. Raise the memory request to what one cluster needs.
            # - --compose=compose.yaml
            # - --images=images.tar
          env:
            - name: JOB_COMPLETIONS
              value: "16"
            - name: RAFTSIM_RESULT_CACHE
              value: "off"
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          resources:
            requests: {cpu: "1", memory: 256Mi}
          volumeMounts:
            - name: results
              mountPath: /results
            - name: tmp # for the unpacked images of a compose project
              mountPath: /tmp
      volumes:
        - name: results
          persistentVolumeClaim:
            claimName: raftsim-results
        - name: tmp
          emptyDir: {}
