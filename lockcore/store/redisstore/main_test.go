package redisstore

import (
	"flag"
	"testing"

	"github.com/project-locks/gateway/lockcore/store/redisstore/internal/suite"
)

func TestMain(m *testing.M) {
	_ = flag.Set("rapid.checks", "50") // once on a single server, once on a cluster; the command line overrides this
	suite.Main(m)
}
