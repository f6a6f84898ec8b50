# The image for nines k8s job: a static binary and the CA certificates, without a shell.
#
#   docker build -f Containerfile --platform linux/amd64 -t registry.example/nines .

FROM --platform=$BUILDPLATFORM docker.io/library/golang:1.27 AS build
WORKDIR /src
COPY go.mod go.sum ./
RUN go mod download
COPY . .
ARG TARGETARCH
# Results record the revision of nines. It comes from the clone's .git, or from the file that git archive
# fills in. A linked worktree or a Git URL has neither: add --build-arg REVISION=$(git rev-parse HEAD).
ARG REVISION
RUN vcs=false; \
    if [ -n "$REVISION" ]; then echo "$REVISION" >results/archived.txt; elif [ -d .git ]; then vcs=true; fi; \
    CGO_ENABLED=0 GOARCH=$TARGETARCH go build -buildvcs=$vcs -trimpath -ldflags '-s -w' -o /nines ./cmd/nines

FROM scratch
COPY --from=build /etc/ssl/certs/ca-certificates.crt /etc/ssl/certs/
COPY --from=build /nines /usr/local/bin/nines
# The user must be numeric for runAsNonRoot. A cluster may assign any other.
USER 65532:65532
ENTRYPOINT ["/usr/local/bin/nines"]
