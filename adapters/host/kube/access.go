package kube

import (
	"fmt"

	"k8s.io/client-go/rest"
)

// This file is a small client for the Kubernetes API. client-go reads the kubeconfig, authenticates
// and runs commands in pods. Objects are plain JSON, because the typed clientset would add minutes
// to the build.

// An Access selects a cluster and a namespace. The zero Access is what kubectl uses without flags.
type Access struct {
	File      string // a kubeconfig; defaults to the files in KUBECONFIG, or ~/.kube/config
	Context   string // defaults to the current context
	Namespace string // defaults to the context's namespace
}

// Connect reads the kubeconfig and sends no request. get looks up environment variables.
func (a Access) Connect(get func(name string) string) (*Client, error) {
	loaded, err := LoadConfig(Selection(a), get)
	if err != nil {
		return nil, err
	}
	c := &Client{Namespace: loaded.Namespace, config: loaded.REST}
	if c.base, _, err = rest.DefaultServerUrlFor(c.config); err != nil {
		return nil, fmt.Errorf("kubeconfig: %w", err)
	}
	if c.http, err = rest.HTTPClientFor(c.config); err != nil {
		return nil, fmt.Errorf("kubeconfig: %w", err)
	}
	return c, nil
}
