// Package schema checks kubernetes.yaml against the types of Kubernetes. It is a module of its own, so that lightcone
// does not depend on them.
package schema

import (
	"os"
	"strings"
	"testing"

	batch "k8s.io/api/batch/v1"
	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/json"
	"sigs.k8s.io/yaml"
)

// decode returns the unknown and duplicate fields of a document, which the API server refuses in its strict mode.
func decode(t *testing.T, document string, object any) []error {
	t.Helper()
	data, err := yaml.YAMLToJSONStrict([]byte(document))
	if err != nil {
		t.Fatal(err)
	}
	refused, err := json.UnmarshalStrict(data, object)
	if err != nil {
		t.Fatal(err)
	}
	return refused
}

// jobs decodes every document of the template, and returns the Jobs by name.
func jobs(t *testing.T) map[string]*batch.Job {
	t.Helper()
	data, err := os.ReadFile("../../kubernetes.yaml")
	if err != nil {
		t.Fatal(err)
	}
	found := map[string]*batch.Job{}
	for document := range strings.SplitSeq(string(data), "\n---\n") {
		var head meta.PartialObjectMetadata
		decode(t, document, &head)
		var object any
		switch kind := head.APIVersion + " " + head.Kind; kind {
		case "v1 PersistentVolumeClaim":
			object = new(core.PersistentVolumeClaim)
		case "v1 Pod":
			object = new(core.Pod)
		case "batch/v1 Job":
			found[head.Name] = new(batch.Job)
			object = found[head.Name]
		default:
			t.Fatalf("unexpected object %s", kind)
		}
		for _, err := range decode(t, document, object) {
			t.Errorf("%s: %v", head.Name, err)
		}
	}
	return found
}

func TestMisspelledFieldIsRefused(t *testing.T) {
	if len(decode(t, "spec: {podfailurePolicy: {}}", new(batch.Job))) == 0 {
		t.Error("podfailurePolicy was accepted")
	}
}

// The types accept any string for these fields. The rules are those of the fields' doc comments.
func TestShardsFailOnExitCode2(t *testing.T) {
	spec := jobs(t)["lightcone-parts"].Spec
	if *spec.CompletionMode != batch.IndexedCompletion {
		t.Errorf("completionMode is %s, want Indexed", *spec.CompletionMode)
	}
	pod := spec.Template.Spec
	if pod.RestartPolicy != core.RestartPolicyNever {
		t.Errorf("restartPolicy is %s, want Never, which podFailurePolicy needs", pod.RestartPolicy)
	}
	eviction := spec.PodFailurePolicy.Rules[0]
	if eviction.Action != batch.PodFailurePolicyActionIgnore || eviction.OnPodConditions[0].Type != core.DisruptionTarget {
		t.Errorf("the first rule is %v, want one that ignores evictions", &eviction)
	}
	refusal := spec.PodFailurePolicy.Rules[1]
	codes := refusal.OnExitCodes
	if refusal.Action != batch.PodFailurePolicyActionFailJob || codes.Operator != batch.PodFailurePolicyOnExitCodesOpIn || codes.Values[0] != 2 {
		t.Errorf("the second rule is %v, want one that fails the Job on exit code 2", &refusal)
	}
	if *codes.ContainerName != pod.Containers[0].Name {
		t.Errorf("containerName is %s, want %s", *codes.ContainerName, pod.Containers[0].Name)
	}
}

func TestJobsMountOnlyTheSharedVolume(t *testing.T) {
	for name, job := range jobs(t) {
		pod := job.Spec.Template.Spec
		if len(pod.Volumes) != 1 || pod.Volumes[0].PersistentVolumeClaim == nil {
			t.Fatalf("%s has the volumes %v, want only the claim", name, pod.Volumes)
		}
		mount := pod.Containers[0].VolumeMounts[0]
		if mount.Name != pod.Volumes[0].Name || mount.MountPath != "/data" {
			t.Errorf("%s mounts %s at %s, want %s at /data", name, mount.Name, mount.MountPath, pod.Volumes[0].Name)
		}
	}
}

// A quota on requests or limits admits only containers that state them. The rest is the restricted Pod Security Standard.
func TestJobsFitASharedCluster(t *testing.T) {
	for name, job := range jobs(t) {
		pod := job.Spec.Template.Spec
		container := pod.Containers[0]
		for _, resource := range []core.ResourceName{core.ResourceCPU, core.ResourceMemory} {
			request, limit := container.Resources.Requests[resource], container.Resources.Limits[resource]
			if request.IsZero() || limit.Cmp(request) < 0 {
				t.Errorf("%s requests %s of %s with a limit of %s", name, &request, resource, &limit)
			}
		}
		if !*pod.SecurityContext.RunAsNonRoot || pod.SecurityContext.SeccompProfile.Type != core.SeccompProfileTypeRuntimeDefault {
			t.Errorf("%s has the security context %v", name, pod.SecurityContext)
		}
		if c := container.SecurityContext; *c.AllowPrivilegeEscalation || c.Capabilities.Drop[0] != "ALL" {
			t.Errorf("%s has a container with the security context %v", name, c)
		}
	}
}
