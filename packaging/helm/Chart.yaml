apiVersion: v2
name: dmonitor
description: Monitoring in which several nodes must agree before anybody is woken
version: 1.5.0
# The sysctl for ping is allowed by default, and volumes have fsGroupChangePolicy.
kubeVersion: ">=1.23.0-0"
