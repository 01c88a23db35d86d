# Apply this in every cluster that may run the job. The flags are explained in the file crontab.
#
#   kubectl create secret generic locks --from-file=key=/etc/locks/key
#   kubectl apply -f cronjob.yaml
#
# deploy/workloads shows how pods get locks without a stored key.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: nightly-report
spec:
  schedule: "0 2 * * *"
  timeZone: Etc/UTC
  startingDeadlineSeconds: 3600 # a start that is half a day late would run the job again
  jobTemplate:
    spec:
      # Without a deadline, a pod that never starts stays for good, or runs the job at any time of day once it can.
      activeDeadlineSeconds: 37800 # 10.5 hours: more than the wait of 8 plus the timeout of 2, and less than half a day
      backoffLimit: 1 # one more attempt after a failure
      template:
        spec:
          restartPolicy: Never
          containers:
            # No probe on the command's port: a standby waits without starting the command, so it would be killed.
            - name: report
              # Your image. Add the program with: COPY --from=registry.example/gateway:1 /gateway /usr/local/bin/gateway
              image: registry.example/report:1
              command: [gateway, run, nightly-report, --every, 24h, --timeout, 2h, --, ./report.sh]
              env:
                - {name: LOCKS_URL, value: "https://api.example.com"}
                - {name: LOCKS_KEY_FILE, value: /etc/locks/key}
              volumeMounts:
                - {name: key, mountPath: /etc/locks, readOnly: true}
          volumes:
            - name: key
              secret: {secretName: locks}
