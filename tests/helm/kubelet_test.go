//go:build helm

package helm

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"io/fs"
	"maps"
	"math/rand/v2"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// patience is many times longer than any step takes, because machines are busy.
const patience = 3 * time.Minute

// cluster does with Docker what Kubernetes would do with the chart's objects. Its network has no way out.
type cluster struct {
	t       *testing.T
	dir     string // has the volumes, and the service account's files
	network string
	prefix  string // of all addresses; this machine has the first
	started int    // each container has a new address
	stored  objects
	pods    map[string]*pod
}

type pod struct {
	name, addr string
	spec       podSpec
}

func newCluster(t *testing.T) *cluster {
	t.Helper()
	c := &cluster{t: t, dir: t.TempDir(), network: fmt.Sprintf("dmonitor-helm-%08x", rand.Uint32()), stored: objects{}, pods: map[string]*pod{}}
	for try := 1; ; try++ { // Only a network with a chosen range allows chosen addresses. Another test may have that range.
		c.prefix = fmt.Sprintf("10.230.%d.", rand.IntN(256))
		_, err := output(exec.Command("docker", "network", "create", "--internal", "--subnet", c.prefix+"0/24", c.network))
		if err == nil {
			break
		} else if try == 5 {
			t.Fatal(err)
		}
	}
	t.Cleanup(func() {
		for name := range c.pods {
			if t.Failed() {
				t.Logf("the log of %s:\n%s", name, c.log(name, "30"))
			}
			docker(t, "rm", "-f", "-v", c.container(name))
		}
		docker(t, "network", "rm", c.network)
	})
	return c
}

func docker(t *testing.T, args ...string) string {
	t.Helper()
	out, err := output(exec.Command("docker", args...))
	must(t, err)
	return out
}

func (c *cluster) here() string                 { return c.prefix + "1" }
func (c *cluster) container(name string) string { return c.network + "-" + name }
func (c *cluster) nodes() object                { return c.stored["StatefulSet/dmonitor"] }

func (c *cluster) log(name, lines string) string {
	out, _ := exec.Command("docker", "logs", "--tail", lines, c.container(name)).CombinedOutput()
	return string(out)
}

// store stores objects, and brings their changes to the volumes of the running pods.
func (c *cluster) store(changed objects) {
	maps.Copy(c.stored, changed)
	for _, p := range c.pods {
		c.fillVolumes(p)
	}
}

// startNode starts a pod of the StatefulSet. Its name resolves at once only if the Service says so.
func (c *cluster) startNode(i int) *pod {
	c.t.Helper()
	name, set := fmt.Sprint("dmonitor-", i), c.nodes().Spec
	if s := c.stored["Service/"+set.ServiceName].Spec; s.ClusterIP != "None" || !s.PublishNotReadyAddresses {
		c.t.Fatalf("%s has no name in DNS until it is ready", name)
	}
	for _, claim := range set.VolumeClaimTemplates {
		c.folder(filepath.Join(c.dir, name, claim.Metadata.Name), 0o775, set.Template.Spec.SecurityContext.FSGroup)
	}
	// The second name stands for the Service that remote probers use.
	return c.start(name, set.Template.Spec, "--network-alias", name+"."+set.ServiceName+"."+namespace+".svc", "--network-alias", "probers.test")
}

// start starts the only container of a pod.
func (c *cluster) start(name string, spec podSpec, args ...string) *pod {
	c.t.Helper()
	c.started++
	p := &pod{name: name, addr: fmt.Sprint(c.prefix, 10+c.started), spec: spec}
	one, user := spec.Containers[0], spec.SecurityContext
	add := func(more ...string) { args = append(args, more...) }
	add("--name", c.container(name), "--hostname", name, "--network", c.network, "--ip", p.addr, "--dns", "127.0.0.1", "--no-healthcheck",
		"--user", fmt.Sprint(user.RunAsUser, ":", user.RunAsGroup), "--group-add", fmt.Sprint(user.FSGroup))
	for _, host := range []string{"mail.test", "www.test", "shop.test", "kubernetes.default.svc"} {
		add("--add-host", host+":"+c.here())
	}
	// Unlike Kubernetes, Docker would let everybody ping.
	for _, s := range append([]pair{{"net.ipv4.ping_group_range", "1 0"}}, user.Sysctls...) {
		add("--sysctl", s.Name+"="+s.Value)
	}
	for _, capability := range one.SecurityContext.Capabilities.Drop {
		add("--cap-drop", capability)
	}
	if may := one.SecurityContext.AllowPrivilegeEscalation; may != nil && !*may {
		add("--security-opt", "no-new-privileges")
	}
	add(fmt.Sprint("--read-only=", one.SecurityContext.ReadOnlyRootFilesystem))
	for _, e := range one.Env {
		add("-e", e.Name+"="+e.Value)
	}
	c.fillVolumes(p)
	for _, m := range one.VolumeMounts {
		add("--mount", fmt.Sprintf("type=bind,src=%s,dst=%s,readonly=%v", filepath.Join(c.dir, name, m.Name), m.MountPath, m.ReadOnly))
		for _, outer := range one.VolumeMounts { // Kubernetes, too, makes the folder for a mount within another one.
			if inside, ok := strings.CutPrefix(m.MountPath, outer.MountPath+"/"); ok {
				must(c.t, os.MkdirAll(filepath.Join(c.dir, name, outer.Name, inside), 0o755))
			}
		}
	}
	if spec.AutomountServiceAccountToken {
		add("-v", filepath.Join(c.dir, "account")+":/var/run/secrets/kubernetes.io/serviceaccount:ro")
	}
	if len(one.Command) > 0 {
		add("--entrypoint", one.Command[0], one.Image)
		add(one.Command[1:]...)
	} else {
		add(one.Image)
	}
	docker(c.t, slices.Concat([]string{"create"}, args, one.Args)...)
	c.pods[name] = p
	docker(c.t, "start", c.container(name))
	return p
}

// remove deletes a pod, with all its volumes but the claimed ones.
func (c *cluster) remove(name string) {
	c.t.Helper()
	docker(c.t, "stop", "-t", "30", c.container(name))
	docker(c.t, "rm", "-v", c.container(name))
	for _, v := range c.pods[name].spec.Volumes {
		must(c.t, os.RemoveAll(filepath.Join(c.dir, name, v.Name)))
	}
	delete(c.pods, name)
}

// startJob starts a hook, such as apply. The function waits for it, and returns its log and whether it has succeeded.
func (c *cluster) startJob(name string) func() (string, bool) {
	c.t.Helper()
	c.start(name, c.stored["Job/dmonitor-"+name].Spec.Template.Spec)
	return func() (string, bool) {
		c.t.Helper()
		var state string
		c.eventually("the end of the job", func() bool {
			state = docker(c.t, "inspect", "-f", "{{.State.Status}} {{.State.ExitCode}}", c.container(name))
			return strings.HasPrefix(state, "exited")
		})
		defer c.remove(name)
		return c.log(name, "all"), state == "exited 0\n"
	}
}

func (c *cluster) folder(dir string, mode fs.FileMode, group int) {
	c.t.Helper()
	must(c.t, os.MkdirAll(dir, 0o755))
	must(c.t, os.Chown(dir, 0, group))
	must(c.t, os.Chmod(dir, mode|fs.ModeSetgid))
}

// fillVolumes writes a pod's volumes as Kubernetes does: each name is a link into ..data, and that link is swapped after a change.
func (c *cluster) fillVolumes(p *pod) {
	c.t.Helper()
	for _, v := range p.spec.Volumes {
		dir := filepath.Join(c.dir, p.name, v.Name)
		c.folder(dir, 0o777, p.spec.SecurityContext.FSGroup)
		files, mode := c.filesOf(v)
		version := fmt.Sprintf("..%.6x", sha256.Sum256(fmt.Append(nil, files)))
		if now, _ := os.Readlink(filepath.Join(dir, "..data")); files == nil || now == version {
			continue
		}
		must(c.t, os.MkdirAll(filepath.Join(dir, version), 0o755))
		for path, text := range files {
			rig.Write(c.t, filepath.Join(dir, version, path), text)
			must(c.t, os.Chmod(filepath.Join(dir, version, path), fs.FileMode(cmp.Or(mode, 0o644))))
		}
		must(c.t, os.Symlink(version, filepath.Join(dir, "..data_tmp")))
		must(c.t, os.Rename(filepath.Join(dir, "..data_tmp"), filepath.Join(dir, "..data")))
		for path := range files {
			top, _, _ := strings.Cut(path, "/")
			if err := os.Symlink("..data/"+top, filepath.Join(dir, top)); !os.IsExist(err) {
				must(c.t, err)
			}
		}
	}
}

// filesOf returns the files of a volume by path, and their mode. For an empty folder they are nil.
func (c *cluster) filesOf(v volume) (map[string]string, uint32) {
	c.t.Helper()
	files, kind, ref := map[string]string{}, "ConfigMap/", cmp.Or(v.ConfigMap, v.Secret)
	switch {
	case v.Projected != nil:
		for _, source := range v.Projected.Sources {
			more, _ := c.filesOf(source)
			maps.Copy(files, more)
		}
		return files, v.Projected.DefaultMode
	case ref == nil:
		return nil, 0
	case v.Secret != nil:
		kind = "Secret/"
	}
	o, ok := c.stored[kind+cmp.Or(ref.Name, ref.SecretName)]
	if !ok && !ref.Optional {
		c.t.Fatalf("there is no %s%+v", kind, *ref)
	}
	for _, item := range ref.Items {
		files[item.Path] = o.entry(c.t, item.Key)
	}
	for key := range o.Data {
		if len(ref.Items) == 0 {
			files[key] = o.entry(c.t, key)
		}
	}
	return files, ref.DefaultMode
}

// url returns the address of a pod's named port.
func (p *pod) url(port string) string {
	for _, one := range p.spec.Containers[0].Ports {
		if one.Name == port {
			return fmt.Sprint("http://", p.addr, ":", one.ContainerPort)
		}
	}
	return ""
}

// passes reports whether the pod passes its probes for the start, for traffic and for being alive.
func (p *pod) passes() (got [3]bool) {
	one := p.spec.Containers[0]
	for i, probe := range []probe{one.StartupProbe, one.ReadinessProbe, one.LivenessProbe} {
		code, _ := rig.Get(p.url(probe.HTTPGet.Port)+probe.HTTPGet.Path, "")
		got[i] = code == http.StatusOK
	}
	return got
}

func (c *cluster) awaitReady(pods ...*pod) {
	c.t.Helper()
	for _, p := range pods {
		c.eventually(p.name+" to pass its probes", func() bool { return p.passes() == [3]bool{true, true, true} })
	}
}

// exec runs a script in a pod, and returns all its output.
func (c *cluster) exec(name, script string) string {
	out, _ := exec.Command("docker", "exec", c.container(name), "bash", "-c", script).CombinedOutput()
	return string(out)
}

// shows waits until the output of a script in the first pod has all of these parts.
func (c *cluster) shows(script string, parts ...string) {
	c.t.Helper()
	var out string
	seen := false
	defer func() {
		if !seen {
			c.t.Logf("its last output:\n%s", out)
		}
	}()
	c.eventually(fmt.Sprintf("%q from %s", parts, script), func() bool {
		out = c.exec("dmonitor-0", script)
		seen = !slices.ContainsFunc(parts, func(part string) bool { return !strings.Contains(out, part) })
		return seen
	})
}

// eventually waits until something is so. It asks less often if an answer takes long, because the pods need the processor.
func (c *cluster) eventually(what string, is func() bool) {
	c.t.Helper()
	for end := time.Now().Add(patience); ; {
		asked := time.Now()
		if is() {
			return
		}
		if time.Now().After(end) {
			c.t.Fatalf("waited in vain for %s", what)
		}
		time.Sleep(min(max(200*time.Millisecond, 4*time.Since(asked)), 2*time.Second))
	}
}
