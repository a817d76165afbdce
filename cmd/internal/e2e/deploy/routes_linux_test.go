package deploy_test

import (
	"encoding/json"
	"net/url"
	"strings"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/netio/admin"
)

const ingressValues = "publicURL=wss://game.example:7350,ingress.className=test,ingress.tlsSecret=game-tls"

// checkRoutes verifies that the URL of each running node leads to the client port of that node's pod alone.
func (r release) checkRoutes() {
	token := strings.TrimSpace(read(r.T, r.dir+"/keys/admin.token"))
	_, body := program.Fetch(r, r.ip("game-0")+":7401", "/admin/cluster", token)
	var c admin.Cluster
	program.Must(r, json.Unmarshal([]byte(body), &c))
	routes, checked := r.routes(), 0
	for _, n := range c.Nodes {
		if !n.Answers {
			continue // its pod has lost the volume, and joined as a new node
		}
		checked++
		name, _, _ := strings.Cut(n.Peer, ".")
		u, err := url.Parse(n.PublicURL)
		program.Must(r, err)
		if got := routes[u.Hostname()+u.Path]; got != "Exact "+name+":client" || u.Port() != "7350" {
			r.Errorf("%s has the URL %q, which leads to %q", name, n.PublicURL, got)
		}
	}
	const shared = "Prefix game-0:client game-1:client game-2:client"
	if checked != nodes || len(routes) != nodes+1 || routes["game.example/"] != shared {
		r.Errorf("%d nodes answer, and the routes are %q", checked, routes)
	}
}

// routes maps each host and path of the Ingress to its path type and its endpoints.
func (r release) routes() map[string]string {
	type backend struct {
		Name string
		Port struct{ Number int }
	}
	type path struct {
		Path, PathType string
		Backend        struct{ Service backend }
	}
	type rule struct {
		Host string
		HTTP struct{ Paths []path }
	}
	var ingress struct{ Spec struct{ Rules []rule } }
	program.Must(r, r.call("GET", "/apis/networking.k8s.io/v1/namespaces/default/ingresses/game", "", &ingress))
	all := map[string]string{}
	for _, rule := range ingress.Spec.Rules {
		for _, p := range rule.HTTP.Paths {
			service := p.Backend.Service
			all[rule.Host+p.Path] = p.PathType + " " + r.endpoints(service.Name, service.Port.Number)
		}
	}
	return all
}

// endpoints lists the pods that a Service selects, each with the name of the container's port.
func (r release) endpoints(name string, port int) string {
	var service struct {
		Spec struct {
			Selector map[string]string
			Ports    []struct {
				Port       int
				TargetPort string
			}
		}
	}
	program.Must(r, r.call("GET", namespace+"/services/"+name, "", &service))
	var labels, all []string
	for label, value := range service.Spec.Selector {
		labels = append(labels, label+"="+value)
	}
	var pods struct{ Items []pod }
	query := "/pods?labelSelector=" + url.QueryEscape(strings.Join(labels, ","))
	program.Must(r, r.call("GET", namespace+query, "", &pods))
	for _, p := range pods.Items {
		for _, open := range service.Spec.Ports {
			if open.Port == port {
				all = append(all, p.Metadata.Name+":"+open.TargetPort)
			}
		}
	}
	return strings.Join(all, " ")
}
