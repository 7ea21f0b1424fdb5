image: {tag: test, pullPolicy: Never}
apiKeySecret: keys
networkPolicy: {enabled: true} # only validated: the bridge plugin does not enforce policies
# Four pods share two cores.
resources:
  requests: {cpu: 400m, memory: 512Mi}
env:
  - {name: SAMPO_JAVA_OPTS, value: "-XX:TieredStopAtLevel=1"}
