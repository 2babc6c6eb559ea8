/** Serves S3 on the loopback interface of a machine, and prints the variables for its clients. */
import { S3Service } from '../archive/s3-service.ts';

const { environment } = await S3Service.start({ after: () => {} });
const variables = Object.entries(environment).filter(([name]) => name.startsWith('AWS_'));
process.stdout.write(variables.map(([name, value]) => `${name}='${value}'\n`).join(''));
