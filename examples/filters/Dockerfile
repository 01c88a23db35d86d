# The gateway's image, with this program in place of its own. In the root of a checkout:
#
#   docker build -t gateway .
#   CGO_ENABLED=0 GOOS=linux go build -C examples/filters -tags grpcnotrace -trimpath -ldflags '-s -w' -o gateway
#   docker build -t filters examples/filters

FROM gateway
COPY gateway /gateway
