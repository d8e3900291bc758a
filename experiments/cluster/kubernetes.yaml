# A planned sweep as a Kubernetes Indexed Job, and a Job that merges its shards.
#
#   lightcone plan raft-elections --seeds 10000 --out sweep
#   kubectl create configmap lightcone-plan --from-file=sweep/plan.json
#   kubectl apply -f kubernetes.yaml -l step=parts
#   kubectl wait --for=condition=complete --timeout=-1s job/lightcone-parts
#   kubectl apply -f kubernetes.yaml -l step=merge
#
# The results are in the results directory of the volume. To change the number of shards, change completions, parallelism
# and PARTS together. Use your own image that contains the lightcone command. An evicted pod restarts and resumes where
# it stopped.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: lightcone
  labels: {step: parts}
spec:
  accessModes: [ReadWriteMany]
  resources:
    requests: {storage: 10Gi}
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
  backoffLimit: 100
  template:
    spec:
      restartPolicy: OnFailure
      containers:
        - name: part
          image: lightcone:0.9.0
          command: [lightcone]
          args: [run, /sweep, --shard, $(JOB_COMPLETION_INDEX)/$(PARTS), --workers, "2"]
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
            - {name: sweep, mountPath: /sweep}
            - {name: plan, mountPath: /sweep/plan.json, subPath: plan.json}
      volumes:
        - name: sweep
          persistentVolumeClaim: {claimName: lightcone}
        - name: plan
          configMap: {name: lightcone-plan}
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
          image: lightcone:0.9.0
          command: [lightcone]
          args: [merge, /sweep, --out, /sweep/results]
          volumeMounts:
            - {name: sweep, mountPath: /sweep}
            - {name: plan, mountPath: /sweep/plan.json, subPath: plan.json}
      volumes:
        - name: sweep
          persistentVolumeClaim: {claimName: lightcone}
        - name: plan
          configMap: {name: lightcone-plan}
