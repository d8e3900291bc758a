# A planned sweep or hunt on Kubernetes: a volume, a pod through which files are copied, an Indexed Job that runs the
# shards, and a Job that merges them. kubernetes.sh applies these in order. This template has not run on a cluster.
#
# Use your own image that contains the lightcone command, mkdir, sleep and tar. To change the number of shards, change
# completions, parallelism and PARTS together.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: lightcone
  labels: {step: files}
spec:
  accessModes: [ReadWriteMany]
  resources:
    requests: {storage: 10Gi}
---
# The plan goes onto the volume, since it may be larger than the 1 MiB that a ConfigMap holds.
apiVersion: v1
kind: Pod
metadata:
  name: lightcone-files
  labels: {step: files}
spec:
  terminationGracePeriodSeconds: 1
  containers:
    - name: files
      image: lightcone:0.14.0
      command: [sleep, infinity]
      volumeMounts:
        - {name: data, mountPath: /data}
  volumes:
    - name: data
      persistentVolumeClaim: {claimName: lightcone}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: lightcone-parts
  labels: {step: parts}
spec:
  completionMode: Indexed
  completions: 4
  parallelism: 4
  backoffLimit: 10
  podFailurePolicy:
    rules:
      # An evicted pod is replaced, and its shard resumes where it stopped.
      - action: Ignore
        onPodConditions:
          - {type: DisruptionTarget, status: "True"}
      # Exit code 2 means that the shard was refused, and another attempt would be refused too.
      - action: FailJob
        onExitCodes: {containerName: part, operator: In, values: [2]}
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: part
          image: lightcone:0.14.0
          command: [lightcone]
          args: [run, /data/plan, --shard, $(JOB_COMPLETION_INDEX)/$(PARTS), --workers, "2"]
          env:
            - name: PARTS
              value: "4"
            - name: JOB_COMPLETION_INDEX
              valueFrom:
                fieldRef:
                  fieldPath: metadata.annotations['batch.kubernetes.io/job-completion-index']
          resources:
            requests: {cpu: "2", memory: 1Gi}
          volumeMounts:
            - {name: data, mountPath: /data}
      volumes:
        - name: data
          persistentVolumeClaim: {claimName: lightcone}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: lightcone-merge
  labels: {step: merge}
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: merge
          image: lightcone:0.14.0
          command: [lightcone]
          args: [merge, /data/plan, --out, /data/results]
          volumeMounts:
            - {name: data, mountPath: /data}
      volumes:
        - name: data
          persistentVolumeClaim: {claimName: lightcone}
