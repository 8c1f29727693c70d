// Package helm tests the chart in packaging/helm, and its guide (build tag helm). The real Helm renders it. Instead of Kubernetes,
// Docker runs the containers that it describes, with their commands, variables, mounts, users and probes.
package helm
