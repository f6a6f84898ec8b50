# This Job runs no pods. It owns the other objects, so deleting it deletes them. nines keeps extending
# its deadline; if the deadline passes, the Job fails and Kubernetes deletes it.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{.Name}}
  labels: {app.kubernetes.io/managed-by: nines, app.kubernetes.io/instance: {{.Name}}}
spec:
  parallelism: 0
  activeDeadlineSeconds: {{.Lease}}
  ttlSecondsAfterFinished: 0
  template:
    spec:
      restartPolicy: Never
      securityContext: {{json .Security}}
      containers:
      - name: none
        image: {{json .Tools}}
        securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
{{- if .Files}}
---
# The server accepts only clients and peers that have these credentials.
apiVersion: v1
kind: Secret
metadata:
  name: {{.Name}}
  labels: {app.kubernetes.io/managed-by: nines, app.kubernetes.io/instance: {{.Name}}}
immutable: true
stringData: {{json .Files}}
{{- end}}
{{- if not .Theirs}}
---
# Gives each pod a DNS name, even before it is ready.
apiVersion: v1
kind: Service
metadata:
  name: {{.Name}}
  labels: {app.kubernetes.io/managed-by: nines, app.kubernetes.io/instance: {{.Name}}}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/instance: {{.Name}}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{.Name}}
  labels: {app.kubernetes.io/managed-by: nines, app.kubernetes.io/instance: {{.Name}}}
spec:
  serviceName: {{.Name}}
  replicas: {{.Nodes}}
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app.kubernetes.io/instance: {{.Name}}}
  template:
    metadata:
      labels: {app.kubernetes.io/managed-by: nines, app.kubernetes.io/instance: {{.Name}}, app.kubernetes.io/part-of: {{.Name}}, app.kubernetes.io/component: server}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext: {{json .Security}}
      topologySpreadConstraints: # spread the pods evenly over the remaining nodes
      - maxSkew: 1
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: DoNotSchedule
        nodeTaintsPolicy: Honor
        labelSelector: # a guard counts as the pod that it replaced
          matchLabels: {app.kubernetes.io/part-of: {{.Name}}}
          matchExpressions:
          - {key: app.kubernetes.io/component, operator: In, values: [server, guard]}
      initContainers:
      - name: tools # provides a shell, which server images often lack
        image: {{json .Tools}}
        command: [/bin/busybox, cp, /bin/busybox, /nines/busybox]
        securityContext: &least {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
        volumeMounts:
        - {name: nines, mountPath: /nines}
      containers:
      - name: server
        image: {{json .Image}}
        workingDir: /data
{{- if .Privileged}}
        # nines copies in an agent that runs the server. It needs privileges to create PID namespaces, change routes
        # in the pod's own network, and mount a FUSE file system.
        command: [/nines/busybox, sh, -c, "trap exit TERM; /nines/busybox sleep 2147483647 & wait"]
        securityContext: {privileged: true, runAsNonRoot: false, runAsUser: 0, runAsGroup: 0}
{{- else}}
        command:
        - /nines/busybox
        - sh
        - -c
        - |
{{indent 10 .Script}}
        - server
        args: {{json .Args}}
        env:
        - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
        - {name: HOST, value: $(POD).{{.Name}}}
{{- range $name, $value := .Env}}
        - {name: {{json $name}}, value: {{json (literal $value)}}}
{{- end}}
        ports:
        - {name: client, containerPort: {{.Port}}}
{{- if .Ready}}
        readinessProbe: {periodSeconds: 1, timeoutSeconds: 1, httpGet: {path: {{json .Ready}}, port: {{or .ReadyPort "client"}}}}
{{- end}}
        securityContext: *least
{{- end}}
        terminationMessagePolicy: FallbackToLogsOnError
        volumeMounts:
        - {name: data, mountPath: /data}
        - {name: nines, mountPath: /nines}
{{- if .Files}}
        - {name: credentials, mountPath: {{.SecretDir}}, readOnly: true}
{{- end}}
      volumes:
      - {name: nines, emptyDir: {}}
{{- if .Files}}
      - {name: credentials, secret: {secretName: {{.Name}}}}
{{- end}}
{{- if .Volume}}
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete, whenScaled: Delete}
  volumeClaimTemplates:
  - metadata: {name: data}
    spec:
      accessModes: [ReadWriteOnce]
      resources: {requests: {storage: {{json .Volume}}}}
{{- else}}
      - {name: data, emptyDir: {}}
{{- end}}
{{- end}}
{{- if .Load}}
---
# nines copies its load agents into these pods. They prefer nodes without other pods of the trial.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{.Name}}-load
  labels: {app.kubernetes.io/managed-by: nines, app.kubernetes.io/instance: {{.Name}}}
spec:
  completionMode: Indexed
  completions: {{.Load}}
  parallelism: {{.Load}}
  backoffLimit: 0
  template:
    metadata:
      labels: {app.kubernetes.io/managed-by: nines, app.kubernetes.io/part-of: {{.Name}}, app.kubernetes.io/component: load}
    spec:
      restartPolicy: Never
      terminationGracePeriodSeconds: 0
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext: {{json .Security}}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - weight: 100
            podAffinityTerm:
              topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app.kubernetes.io/part-of: {{.Name}}}
      containers:
      - name: load
        image: {{json .Tools}}
        command: [/bin/busybox, sleep, "2147483647"]
        securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
        volumeMounts:
        - {name: nines, mountPath: /nines}
      volumes:
      - {name: nines, emptyDir: {}}
{{- end}}
