package redisstore

import (
	"flag"
	"testing"

	"github.com/project-locks/gateway/lockcore/store/redisstore/internal/suite"
)

func TestMain(m *testing.M) {
	_ = flag.Set("rapid.checks", "50") // the checks run on both a single server and a cluster; the command line overrides this
	suite.Main(m)
}
