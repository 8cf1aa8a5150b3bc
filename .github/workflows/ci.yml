# The unit tests and an import of the package on each operating system, a package audit, and .ci/run with the lab in a Debian container.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

env:
  DOTNET_CLI_TELEMETRY_OPTOUT: '1'
  DOTNET_NOLOGO: '1'

jobs:
  unit:
    strategy:
      fail-fast: false
      matrix:
        os: [windows-latest, macos-latest, ubuntu-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false

      - uses: actions/setup-dotnet@v6
        with:
          global-json-file: global.json

      - name: Run the unit tests
        run: dotnet run --project tests/pwsh -- ./build.ps1 -Task Unit

      - name: Build the package
        if: ${{ !cancelled() }}
        run: dotnet run --project tests/pwsh -- ./build.ps1 -Task Package

      - name: Install and import the package
        if: ${{ !cancelled() }}
        run: dotnet run --project tests/pwsh -- ./tests/Acceptance/Test-Package.ps1 -Package output

      - name: Upload the test results
        if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v7
        with:
          name: test-results-${{ matrix.os }}
          path: output/test-results

  # Other builds skip the audit, because they must work without the advisory service.
  # A known vulnerability fails this job, and so does a service that does not answer, because warnings are errors.
  audit:
    runs-on: ubuntu-latest
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false

      - uses: actions/setup-dotnet@v6
        with:
          global-json-file: global.json

      - name: Audit the packages
        run: dotnet restore EtcdHa.sln --locked-mode -p:NuGetAudit=true -p:NuGetAuditMode=all

  # The lab needs root on Debian. A step starts the container, because a container job could not prepare the runner first.
  lab:
    runs-on: ubuntu-24.04
    timeout-minutes: 75
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false

      - uses: actions/setup-dotnet@v6
        with:
          global-json-file: global.json

      # The lab installs Kubernetes with micromamba.
      - uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: ${{ runner.temp }}/micromamba
          init-shell: none

      # The hosts share the runner's kernel. A kubelet does not start with swap, and each host needs inotify instances.
      - name: Prepare the kernel
        run: |
          sudo swapoff --all
          sudo sysctl fs.inotify.max_user_instances=8192
          sudo modprobe --all overlay bridge veth nf_tables

      # --cgroupns host  The root of a private cgroup namespace has processes, so it could not pass controllers to the hosts.
      # --init           Reaps the processes of hosts that were powered off.
      # --volume         The lab builds overlays in its cache, which fails on the container's own overlay.
      # apt-get update   The lab finds its Debian mirror in the package lists, and the image has none.
      - name: Run .ci/run
        run: |
          docker run --rm --privileged --cgroupns host --init --shm-size 1g \
            --volume /var/cache/etcdha-lab --volume /tmp \
            --volume "$DOTNET_ROOT:/usr/share/dotnet:ro" \
            --volume "$RUNNER_TEMP/micromamba:/usr/local/bin/micromamba:ro" \
            --volume "$PWD:/work" --workdir /work \
            --env CI --env DOTNET_CLI_TELEMETRY_OPTOUT --env DOTNET_NOLOGO --env LANG=C.UTF-8 \
            debian:12 bash -ec '
              ln -s /usr/share/dotnet/dotnet /usr/bin/dotnet
              apt-get update
              DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends \
                ca-certificates curl git libicu72 netbase procps python3 systemd
              exec .ci/run -Coverage'

      - name: Upload the test results
        if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v7
        with:
          name: test-results-lab
          path: |
            output/test-results
            output/logs

      - name: Upload the coverage report
        if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v7
        with:
          name: coverage
          path: output/coverage
