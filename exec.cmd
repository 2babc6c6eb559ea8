@rem Stands in for the builtin `exec` of sh when cmd.exe runs `npm start`.
@%*
