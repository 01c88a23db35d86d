apiVersion: apps/v1
kind: Deployment
metadata:
  name: gateway
  labels: {app: gateway}
spec:
  replicas: 2
  selector:
    matchLabels: {app: gateway}
  strategy:
    rollingUpdate: {maxUnavailable: 0, maxSurge: 1}
  template:
    metadata:
      labels: {app: gateway}
      annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes: tmp}
    spec:
      automountServiceAccountToken: false
      # Service links would inject GATEWAY_* variables that the gateway could mistake for settings.
      enableServiceLinks: false
      # Longer than GATEWAY_SHUTDOWN_DELAY and GATEWAY_SHUTDOWN_TIMEOUT combined.
      terminationGracePeriodSeconds: 45
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532 # lets the gateway read the keys
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app: gateway}
      containers:
        - name: gateway
          image: gateway # set in kustomization.yaml
          args: [serve]
          ports:
            - {name: http, containerPort: 8080}
            - {name: admin, containerPort: 9090}
          env:
            - {name: GATEWAY_ADDR, value: ":8080"}
            - {name: GATEWAY_ADMIN_ADDR, value: ":9090"}
            - name: GATEWAY_STORE
              valueFrom:
                secretKeyRef: {name: gateway-keys, key: store-url}
            # To use the console or commands from other pods. kubectl port-forward and kubectl exec work without it.
            # - {name: GATEWAY_ADMIN_PASSWORD, valueFrom: {secretKeyRef: {name: gateway-keys, key: admin-password}}}
            # To keep customers and their keys in a registry, see docs/registry.md.
            # - {name: GATEWAY_REGISTRY, valueFrom: {secretKeyRef: {name: gateway-keys, key: registry-url}}}
            # - {name: GATEWAY_REGISTRY_MANAGERS, value: 3d1f7b64-52c0-4e8a-b7d9-6a2e90c4f513}
            - {name: GATEWAY_JWT_SECRET_FILE, value: /etc/gateway/keys/jwt-secret}
            - {name: GATEWAY_POLICY_FILE, value: /etc/gateway/policy/policy.yaml}
            - {name: GATEWAY_SHUTDOWN_DELAY, value: 5s} # time for all nodes to stop sending requests here
            - {name: GATEWAY_SHUTDOWN_TIMEOUT, value: 30s} # longer than your slowest request
            - {name: TMPDIR, value: /tmp} # the image's /data is read-only here
          # This probe passes only once the pod has reached its store, so a wrong URL or password halts the rollout.
          startupProbe:
            httpGet: {path: /readyz, port: admin}
            periodSeconds: 3
            timeoutSeconds: 3 # longer than GATEWAY_STORE_TIMEOUT
            failureThreshold: 100
          # /healthz doesn't check the store, because restarting the gateway wouldn't fix a store outage.
          livenessProbe:
            httpGet: {path: /healthz, port: admin}
            periodSeconds: 10
            failureThreshold: 3
          # Don't use /readyz here: it depends on the store, so a store outage would take every gateway out of service.
          readinessProbe:
            httpGet: {path: /readyz/forwarding, port: admin}
            periodSeconds: 2
            failureThreshold: 1
          resources:
            # The memory request covers the audit events that queue up while the history can't be written.
            requests: {cpu: 100m, memory: 256Mi}
            # Enough for the maximum number of connections when serving only locks, without TLS.
            # See "Sizing" in docs/deploying.md.
            limits: {memory: 1Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            # Mount whole directories, because Kubernetes never updates files mounted with subPath.
            - {name: keys, mountPath: /etc/gateway/keys, readOnly: true}
            - {name: policy, mountPath: /etc/gateway/policy, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        # Holds large request bodies and the output of gateway audit --all. There is no sizeLimit, because exceeding it
        # would evict the pod. With medium: Memory, the files would count toward the memory limit.
        - name: tmp
          emptyDir: {}
        - name: keys
          secret:
            secretName: gateway-keys
            defaultMode: 0440
            items:
              - {key: jwt-secret, path: jwt-secret}
        - name: policy
          configMap:
            name: gateway-policy
---
apiVersion: v1
kind: Service
metadata:
  name: gateway
  labels: {app: gateway}
spec:
  selector: {app: gateway}
  ports:
    - {name: http, port: 80, targetPort: http} # the admin port stays private
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: gateway
spec:
  maxUnavailable: 1
  # Don't let unready gateways block a node drain.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {app: gateway}
