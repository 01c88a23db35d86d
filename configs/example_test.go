package configs_test

import (
	"fmt"
	"log"

	"github.com/project-locks/gateway/configs"
)

// Unset variables get their defaults, and secrets are redacted when printed.
func ExampleLoad() {
	settings, err := configs.Load(map[string]string{
		"GATEWAY_JWT_SECRET":    "use the output of: openssl rand -base64 48",
		"GATEWAY_STORE_TIMEOUT": "500ms",
	})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(settings.Addr, settings.StoreTimeout, settings.JWTSecret)
	// Output: 127.0.0.1:8080 500ms [redacted]
}
