//go:build helm

package helm

import (
	"encoding/base64"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"
)

// object has what the tests read of Kubernetes' objects, of any kind.
type object struct {
	Text      string `json:"-"`
	Kind      string
	Metadata  metadata
	Immutable bool
	Data      map[string]string
	Spec      struct {
		Replicas                 int
		ServiceName              string `json:"serviceName"`
		PodManagementPolicy      string `json:"podManagementPolicy"`
		MaxUnavailable           int    `json:"maxUnavailable"`
		ClusterIP                string `json:"clusterIP"`
		PublishNotReadyAddresses bool   `json:"publishNotReadyAddresses"`
		Template                 struct {
			Metadata metadata
			Spec     podSpec
		}
		VolumeClaimTemplates []struct{ Metadata metadata } `json:"volumeClaimTemplates"`
	}
}

type metadata struct {
	Name                string
	Labels, Annotations map[string]string
}

type podSpec struct {
	AutomountServiceAccountToken bool `json:"automountServiceAccountToken"`
	SecurityContext              struct {
		RunAsUser  int `json:"runAsUser"`
		RunAsGroup int `json:"runAsGroup"`
		FSGroup    int `json:"fsGroup"`
		Sysctls    []pair
	} `json:"securityContext"`
	Containers []container
	Volumes    []volume
}

type pair struct{ Name, Value string }

type container struct {
	Image         string
	Command, Args []string
	Env           []pair
	Ports         []struct {
		Name          string
		ContainerPort int `json:"containerPort"`
	}
	SecurityContext struct {
		AllowPrivilegeEscalation *bool `json:"allowPrivilegeEscalation"`
		ReadOnlyRootFilesystem   bool  `json:"readOnlyRootFilesystem"`
		Capabilities             struct{ Drop []string }
	} `json:"securityContext"`
	StartupProbe   probe `json:"startupProbe"`
	ReadinessProbe probe `json:"readinessProbe"`
	LivenessProbe  probe `json:"livenessProbe"`
	VolumeMounts   []struct {
		Name      string
		MountPath string `json:"mountPath"`
		ReadOnly  bool   `json:"readOnly"`
	} `json:"volumeMounts"`
}

type probe struct {
	HTTPGet struct{ Path, Port string } `json:"httpGet"`
}

// volume is a volume, or a source of a projected one. One with none of these is an empty folder.
type volume struct {
	Name      string
	ConfigMap *reference `json:"configMap"`
	Secret    *reference
	Projected *struct {
		DefaultMode uint32 `json:"defaultMode"`
		Sources     []volume
	}
}

type reference struct {
	Name        string
	SecretName  string `json:"secretName"`
	Optional    bool
	DefaultMode uint32 `json:"defaultMode"`
	Items       []struct{ Key, Path string }
}

// objects has objects by kind and name, such as "Secret/dmonitor-key".
type objects map[string]object

func parse(t *testing.T, manifest string) objects {
	t.Helper()
	all := objects{}
	for text := range strings.SplitSeq("\n"+manifest, "\n---\n") {
		var o object
		if err := yaml.Unmarshal([]byte(text), &o); err != nil {
			t.Fatalf("%v in\n%s", err, text)
		}
		if o.Text = text; o.Kind != "" {
			all[o.Kind+"/"+o.Metadata.Name] = o
		}
	}
	return all
}

// entry returns an entry of a ConfigMap or a Secret.
func (o object) entry(t *testing.T, key string) string {
	t.Helper()
	text, ok := o.Data[key]
	if !ok {
		t.Fatalf("%s %s has no entry %s", o.Kind, o.Metadata.Name, key)
	}
	if o.Kind != "Secret" {
		return text
	}
	plain, err := base64.StdEncoding.DecodeString(text)
	must(t, err)
	return string(plain)
}

func secret(name, key, value string) object {
	return object{Kind: "Secret", Metadata: metadata{Name: name}, Data: map[string]string{key: base64.StdEncoding.EncodeToString([]byte(value))}}
}
