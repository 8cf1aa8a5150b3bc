// A build or a test sends nothing to Microsoft. Child processes inherit both settings.
Environment.SetEnvironmentVariable("POWERSHELL_TELEMETRY_OPTOUT", "1");
Environment.SetEnvironmentVariable("POWERSHELL_UPDATECHECK", "Off");

return Microsoft.PowerShell.UnmanagedPSEntry.Start(args, args.Length);
