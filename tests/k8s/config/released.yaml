# A patch that gives the released StatefulSet the image, key and resources of values.yaml.
spec:
  replicas: 3
  template:
    spec:
      containers:
        - name: sampo
          image: sampo:released
          resources:
            requests: {cpu: 400m, memory: 512Mi}
          env:
            - {name: SAMPO_JAVA_OPTS, value: "-XX:TieredStopAtLevel=1"}
            - name: QDRANT__SERVICE__API_KEY
              valueFrom: {secretKeyRef: {name: keys, key: api-key}}
