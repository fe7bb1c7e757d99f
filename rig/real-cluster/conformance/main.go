// Runs Kubernetes' end-to-end tests of networking. It takes the flags of Kubernetes' own e2e.test, which has
// the tests of every other area too and so takes much longer to build.
package main

import (
	"flag"
	"os"

	"github.com/onsi/ginkgo/v2"
	"github.com/onsi/gomega"
	"k8s.io/kubernetes/test/e2e/framework"

	// Adds the events and pods of a failed test to its output.
	_ "k8s.io/kubernetes/test/e2e/framework/debug/init"
	_ "k8s.io/kubernetes/test/e2e/network"
)

// exitOnFailure stands in for the testing.T that Ginkgo tells of a failed run.
type exitOnFailure struct{}

func (exitOnFailure) Fail() { os.Exit(1) }

func main() {
	framework.RegisterCommonFlags(flag.CommandLine)
	framework.RegisterClusterFlags(flag.CommandLine)
	flag.Parse()
	framework.AfterReadingAllFlags(&framework.TestContext)

	gomega.RegisterFailHandler(framework.Fail)
	suite, reporter := framework.CreateGinkgoConfig()
	ginkgo.RunSpecs(exitOnFailure{}, "Kubernetes", suite, reporter)
}
