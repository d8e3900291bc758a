# A planned sweep or hunt on Kubernetes: a volume, a pod through which files are copied, an Indexed Job that runs the
# shards, and a Job that merges them. kubernetes.sh applies these in order.
#
# Use your own image that contains the lightcone command, mkdir, sleep and tar. To change the number of shards, change
# completions, parallelism and PARTS together.
#
# Every container states its requests and limits, as a quota demands, and every pod meets the restricted Pod Security Standard.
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
  securityContext:
    runAsNonRoot: true
    runAsUser: 65532
    fsGroup: 65532
    seccompProfile: {type: RuntimeDefault}
  containers:
    - name: files
      image: lightcone:0.14.0
      command: [sleep, infinity]
      resources:
        requests: {cpu: 500m, memory: 256Mi}
        limits: {cpu: 500m, memory: 256Mi}
      securityContext:
        allowPrivilegeEscalation: false
        capabilities: {drop: [ALL]}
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
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        fsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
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
            limits: {cpu: "2", memory: 4Gi}
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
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
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        fsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: merge
          image: lightcone:0.14.0
          command: [lightcone]
          args: [merge, /data/plan, --out, /data/results]
          resources:
            requests: {cpu: "2", memory: 1Gi}
            limits: {cpu: "2", memory: 4Gi}
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /data}
      volumes:
        - name: data
          persistentVolumeClaim: {claimName: lightcone}
