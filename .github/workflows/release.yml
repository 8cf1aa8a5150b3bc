# Builds, tests and publishes the package for a tag such as v0.1.0. See "Release" in CONTRIBUTING.md.
name: Release

on:
  push:
    tags: ['v*']

permissions:
  contents: read

env:
  DOTNET_CLI_TELEMETRY_OPTOUT: '1'
  DOTNET_NOLOGO: '1'
  POWERSHELL_TELEMETRY_OPTOUT: '1'

defaults:
  run:
    shell: pwsh

jobs:
  check:
    runs-on: ubuntu-latest
    timeout-minutes: 5
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false

      - name: Check the version and the license
        run: |
          $version = (Import-PowerShellDataFile ./EtcdHa.psd1).ModuleVersion
          if ($env:GITHUB_REF_NAME -cne "v$version") { throw "The tag is $env:GITHUB_REF_NAME, but ModuleVersion is $version." }
          $section = (Select-String '^## (\S+)' ./CHANGELOG.md -List).Matches.Groups[1].Value
          if ($section -cne $version) { throw "The first section of CHANGELOG.md is $section, but ModuleVersion is $version." }
          if (-not (Get-Content ./LICENSE -Raw -ErrorAction Ignore)) { throw 'The file LICENSE is missing or empty.' }

      - name: Check the age of the release tables
        run: ./.github/Assert-ReleaseTables.ps1

  platforms:
    needs: check
    uses: ./.github/workflows/ci.yml

  package:
    needs: check
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false

      - uses: actions/setup-dotnet@v6
        with:
          global-json-file: global.json

      - name: Build and test the package
        run: dotnet run --project tests/pwsh -- ./build.ps1 -Task Test
        env:
          # With CI=true, the task requires the lab, which the job "platforms" runs. Here, the demonstration with real etcd runs instead.
          CI: 'false'
          # The build fails instead of changing a lock file.
          RestoreLockedMode: 'true'

      - name: Install and import the package
        run: dotnet run --project tests/pwsh -- ./tests/Acceptance/Test-Package.ps1 -Package output

      - uses: actions/upload-artifact@v7
        with:
          name: package
          path: output/EtcdHa.*.nupkg
          if-no-files-found: error

  # Only this job gets the key, and it runs no code from the repository.
  publish:
    needs: [platforms, package]
    runs-on: ubuntu-latest
    timeout-minutes: 10
    environment: gallery
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: package

      # The cmdlet runs in this process, so the key is on no command line.
      - name: Publish the package
        run: Publish-PSResource -NupkgPath (Get-Item ./EtcdHa.*.nupkg).FullName -Repository PSGallery -ApiKey $env:PSGALLERY_API_KEY
        env:
          PSGALLERY_API_KEY: ${{ secrets.PSGALLERY_API_KEY }}
