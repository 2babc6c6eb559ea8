/**
 * Makes a server believe that its container has `MEMORY_CAP_BYTES`. Load it with `--import`. A test
 * cannot rely on the right to create a cgroup, so it compares the peak of the process with the cap.
 */
process.constrainedMemory = () => Number(process.env.MEMORY_CAP_BYTES);
